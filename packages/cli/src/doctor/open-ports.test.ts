import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { checkOpenPorts } from "./open-ports.ts";
import { diagnose } from "./unauthenticated-access.ts";

async function examine(status: number, host: string) {
  const url = (await serve((_, response) => response.writeHead(status).end())).replace("127.0.0.1", host);
  return diagnose(await checkOpenPorts((service) => (service === "proxy" ? [url] : undefined)));
}

/** Reaches the test's server, but is not written like a loopback address. */
const remote = "0.0.0.0";

test("an admin port that responds to another machine is a risk", async () => {
  expect(await examine(200, remote)).toMatchObject({ hasRisks: true, text: expect.stringContaining("--admin_ip=127.0.0.1") });
});

test.each([
  [403, remote, "returned 403"],
  [200, "127.0.0.1", "was not checked"],
])("status %i at %s is only noted", async (status, host, note) => {
  expect(await examine(status, host)).toMatchObject({ hasRisks: false, text: expect.stringContaining(note) });
});
