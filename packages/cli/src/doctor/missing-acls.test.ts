import { expect, onTestFinished, test } from "vitest";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { missingAclsWarning } from "./missing-acls.ts";
import type { Checked } from "./unauthenticated-access.ts";

const withAcls = { acls: "/etc/mesos/acls.json" };
const limited = { framework_name: "marathon", acls_limit_groups: true };

async function warningFor(config: object, master: Checked["flags"], agent: Checked["flags"]): Promise<string> {
  const server = createServer((_request, response) => response.end(JSON.stringify({ marathon_config: config })));
  onTestFinished(() => void server.close().closeAllConnections());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return missingAclsWarning(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, [
    { kind: "master", name: "master m", flags: master },
    { kind: "marathon", name: "marathon", flags: {} },
    { kind: "agent", name: "agent a", flags: agent },
  ]);
}

test("doctor names each daemon without ACLs if Marathon limits principals to groups", async () => {
  expect(await warningFor(limited, {}, {})).toMatch(/Warning: .* not set on master m, agent a\./);
  expect(await warningFor(limited, withAcls, {})).toMatch(/Warning: .* not set on agent a\./);
});

test("doctor does not warn if all daemons have ACLs, or if Marathon limits no principal to groups", async () => {
  expect(await warningFor(limited, withAcls, withAcls)).toBe("");
  expect(await warningFor({ framework_name: "marathon" }, {}, undefined)).toBe("");
});

test("doctor names the ACL checks that it could not make", async () => {
  expect(await warningFor(limited, withAcls, undefined)).toBe("ACLs were not checked on agent a: /flags could not be read.\n");
  expect(await warningFor({}, {}, withAcls)).toMatch(/not set on master m\. Could not check whether/);
});
