import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { checkOpenPorts, type OpenPort, reportedOpenPorts } from "./open-ports.ts";
import { diagnose } from "./unauthenticated-access.ts";

const respondWith = (status: number, body?: object) =>
  serve((_, response) => response.writeHead(status).end(JSON.stringify(body)));

async function examine(ports: readonly OpenPort[]) {
  const { daemons, unchecked } = await checkOpenPorts(ports);
  return diagnose(daemons, unchecked);
}

async function examineNamed(status: number, host: string) {
  return examine([{ kind: "proxy", url: (await respondWith(status)).replace("127.0.0.1", host) }]);
}

/** Reaches the test's server, but is not written like a loopback address. */
const remote = "0.0.0.0";

test("an admin port that responds to another machine is a risk", async () => {
  expect(await examineNamed(200, remote)).toMatchObject({
    hasRisks: true,
    text: expect.stringContaining("--admin_ip=127.0.0.1"),
  });
});

test.each([
  [403, remote, "returned 403"],
  [200, "127.0.0.1", "is not checked"],
])("status %i at %s is only noted", async (status, host, note) => {
  expect(await examineNamed(status, host)).toMatchObject({ hasRisks: false, text: expect.stringContaining(note) });
});

test("the ports that Marathon's watchers have bound to other addresses than loopback are found", async () => {
  const bound = ["127.0.0.1", "localhost", "::1", "0.0.0.0", "10.0.0.1", "fd00::1"];
  const watchers = [
    { kind: "dns", host: "without-http" },
    ...bound.map((adminHost) => ({ kind: "proxy", host: "edge", adminHost, adminPort: 9090 })),
  ];
  const { ports } = await reportedOpenPorts(await respondWith(200, { watchers }));
  expect(ports.map(({ url }) => url)).toEqual(["http://edge:9090", "http://10.0.0.1:9090", "http://[fd00::1]:9090"]);
});

test("a Marathon that rejects the request is noted, and an older one is not", async () => {
  expect((await reportedOpenPorts(await respondWith(403, { message: "denied" }))).unchecked?.join()).toContain(
    "were not checked",
  );
  expect(await reportedOpenPorts(await respondWith(404))).toEqual({ ports: [] });
});

test("daemons with the same result are listed together, and each only once", async () => {
  const [a, b, c, d] = await Promise.all([200, 200, 403, 403].map((status) => respondWith(status)));
  const { text } = await examine([a, a, b, c, d].map((url) => ({ kind: "dns", url, isReported: true })));
  expect(text).toContain(`\ndns ${a}, dns ${b}\n  list all tasks`);
  expect(text).toContain(`dns ${c}, dns ${d}: a request without credentials returned 403.`);
});
