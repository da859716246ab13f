import { afterEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { splitAddresses } from "./credentials.ts";
import { marathonAt, masterAt } from "./request.ts";
import { useServerGroup } from "./server-group.ts";

afterEach(() => vi.restoreAllMocks());

/** Server groups outlive a test, so this is not port 1, which other tests use as a single address. */
const refusing = "http://127.0.0.1:2";

/** Starts a server that responds with `status()`, or never if that is undefined. */
async function server(status: () => number | undefined, location?: () => string) {
  const requests: string[] = [];
  const url = await serve((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    const code = status();
    if (code !== undefined) response.writeHead(code, location && { location: location() }).end("{}");
  });
  return { url, requests };
}

test("a write skips servers that refuse connections or never respond, without waiting for their timeouts", async () => {
  const [silent, working] = [await server(() => undefined), await server(() => 200)];
  const url = useServerGroup({ kind: "marathon", urls: [silent.url, refusing, working.url] });
  const startMs = performance.now();
  await marathonAt(url).write("POST", "/v2/apps", { body: {} });
  expect(performance.now() - startMs).toBeLessThan(2_900);
  expect(new Set(silent.requests)).toEqual(new Set(["GET /ping"]));
  expect(working.requests.filter((request) => request !== "GET /ping")).toEqual(["POST /v2/apps"]);
});

test("waits while a standby master still redirects to the dead leader", async () => {
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const elected = await server(() => 200);
  let redirects = 0;
  const standby = await server(
    () => 307,
    () => (++redirects < 3 ? refusing : elected.url).replace("http:", ""),
  );
  await masterAt(useServerGroup({ kind: "master", urls: [standby.url, refusing] })).call({ type: "UPDATE_WEIGHTS" });
  expect([...new Set(elected.requests)]).toEqual(["GET /health", "POST /api/v1"]);
});

test("finds a new leader while the probe of the dead one is still waiting", async () => {
  const elected = await server(() => 200);
  let [isProbed, hasTimedOut] = [false, false];
  const dead = await serve((request) => {
    isProbed = true;
    request.socket.on("close", () => (hasTimedOut ||= elected.requests.length === 0));
  });
  const standby = await server(
    () => 307,
    () => (isProbed ? elected.url : dead).replace("http:", ""),
  );
  await masterAt(useServerGroup({ kind: "master", urls: [standby.url] })).call({ type: "UPDATE_WEIGHTS" });
  expect([elected.requests.at(-1), hasTimedOut]).toEqual(["POST /api/v1", false]);
});

test("reports the server's error if an election does not finish", async () => {
  const standby = await server(() => 503);
  const url = useServerGroup({ kind: "marathon", urls: [refusing, standby.url], electionTimeoutMs: 100 });
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await expect(marathonAt(url).info()).rejects.toMatchObject({ status: 503 });
});

test("repeats a read on another server if the first one fails during the request, but never a write", async () => {
  for (const method of ["GET", "POST"] as const) {
    let isBroken = false;
    const failing = await serve((request, response) => {
      isBroken ||= request.url !== "/ping";
      if (isBroken) request.socket.destroy();
      else response.end();
    });
    const other = await server(() => 200);
    const { connection } = marathonAt(useServerGroup({ kind: "marathon", urls: [failing, other.url] }));
    const isSuccess = await connection.request(method, "/v2/apps").then(Boolean, () => false);
    // On a busy machine, the second server can win the probe, and then the request does not fail at all.
    const isRepeated = isBroken && other.requests.includes(`${method} /v2/apps`);
    expect([isSuccess, isRepeated]).toEqual(method === "GET" ? [true, isBroken] : [!isBroken, false]);
  }
});

test("splits a list of addresses, but not a password that contains a comma", () => {
  expect(splitAddresses("a:1, http://ann:x,y@b:2,https://c")).toEqual(["a:1", "http://ann:x,y@b:2", "https://c"]);
  expect(splitAddresses("http://a:1,b:2")).toEqual(["http://a:1", "b:2"]);
});

test("a read leaves a server that has just responded and then hangs", async () => {
  let isHung = false;
  const [first, second] = [await server(() => (isHung ? undefined : 200)), await server(() => 200)];
  const client = marathonAt(useServerGroup({ kind: "marathon", urls: [first.url, second.url] }), 600_000);
  await client.info();
  isHung = true;
  await client.info();
  expect(second.requests).toContain("GET /v2/info");
});
