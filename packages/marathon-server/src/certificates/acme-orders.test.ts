/** Failures of the CA that Pebble cannot produce. tests/cluster/https.cluster.test.ts has the successful orders. */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";
import { silentLog } from "@mesolite/runtime";
import { SecretBox } from "@mesolite/service";
import { expect, onTestFinished, test, vi } from "vitest";
import { testCa, testPem } from "../../../../tests/support/test-certificates.ts";
import { AcmeOrders } from "./acme-orders.ts";
import { acmeLabels, encryptText } from "./encrypted-text.ts";
import { parseCertificate } from "./parse-certificate.ts";

type Reply = readonly [status: number, body: unknown, headers?: object] | "hang";

const box = SecretBox.ofThisProcess();

/** Starts a CA that responds to the paths in `replies`, and accepts accounts and orders otherwise. */
async function setUp(replies: Record<string, Reply | ((url: string) => Reply)>, ca = testCa.certificate) {
  const pem = testPem(["127.0.0.1"]);
  const paths: string[] = [];
  const newOrders: { replaces?: string }[] = [];
  const respond = async (request: IncomingMessage, response: ServerResponse) => {
    paths.push(request.url);
    if (request.url === "/new") newOrders.push(JSON.parse(Buffer.from((await json(request)).payload, "base64url").toString()));
    const usual = {
      "/dir": [200, { newNonce: `${url}/nonce`, newAccount: `${url}/account`, newOrder: `${url}/new` }],
      "/new": [201, {}, { Location: `${url}/order` }],
    };
    const found = replies[request.url] ?? usual[request.url] ?? [200, {}, { Location: `${url}/me` }];
    const reply = typeof found === "function" ? found(url) : found;
    if (reply !== "hang") response.writeHead(reply[0], { "Replay-Nonce": "n", ...reply[2] }).end(JSON.stringify(reply[1]));
  };
  const server = createServer({ cert: pem, key: pem }, (request, response) => void respond(request, response)).listen(
    0,
    "127.0.0.1",
  );
  await once(server, "listening");
  const url = `https://127.0.0.1:${server.address().port}`;
  const stop = new AbortController();
  onTestFinished(() => (stop.abort(), void server.close()));
  const records = new Map();
  const orders = new AcmeOrders({
    options: { directory: `${url}/dir`, ca },
    box,
    account: undefined,
    store: async (change) => void (change.kind === "host" && records.set(change.host, change.record)),
    onFinished: () => {},
    signal: stop.signal,
    log: silentLog,
  });
  const order = async (record: object = { host: "a.test" }) => {
    orders.start(record);
    await vi.waitUntil(() => !orders.isRunning("a.test"), { timeout: 20_000, interval: 5 });
    return records.get("a.test");
  };
  return { orders, order, paths, stop, records, newOrders, directory: `${url}/dir` };
}

test("a rate limit delays the next order until its Retry-After, and the certificate is kept", async () => {
  const { order } = await setUp({ "/new": [429, { detail: "too many" }, { "Retry-After": "86400" }] });
  const startMs = Date.now();
  const record = await order({ host: "a.test", certificate: "old" });
  expect(record).toMatchObject({ certificate: "old", failure: { count: 1, message: "the CA responded with 429: too many" } });
  expect(record.failure.retryAtMs).toBeGreaterThanOrEqual(startMs + 86_400_000);
});

test("an order is resumed after a server error, and replaced once the CA has forgotten it", async () => {
  const replies: Record<string, Reply> = { "/order": [503, "<html>"] };
  const { order, paths } = await setUp(replies);
  const first = await order();
  replies["/order"] = [404, {}];
  const second = await order(first);
  expect([first.order.url, second.order, second.failure.count]).toEqual([expect.stringMatching(/\/order$/), undefined, 2]);
  expect(paths.filter((path) => path === "/new")).toHaveLength(1);
});

test.each<[string, Parameters<typeof setUp>[0], string]>([
  ["is not a directory", { "/dir": [200, null] }, "is not an ACME directory"],
  ["sends a huge response", { "/dir": [200, "x".repeat(300_000)] }, "larger than"],
  ["rejects every nonce", { "/new": [400, { type: "urn:ietf:params:acme:error:badNonce", detail: "bad nonce" }] }, "bad nonce"],
  [
    "sends no certificate",
    { "/order": (url) => [200, { status: "valid", certificate: `${url}/cert` }] },
    "contains no certificate",
  ],
])("a server that %s fails the order", async (_, replies, message) => {
  expect((await (await setUp(replies)).order()).failure.message).toContain(message);
});

test("an untrusted server is reported with the flag that trusts it", async () => {
  const { order, paths } = await setUp({}, testPem(["other"]));
  expect([(await order()).failure.message, paths]).toEqual([expect.stringContaining("--acme_ca_file"), []]);
});

test("four orders run concurrently, and the end of the term cancels them without a backoff", async () => {
  const { orders, paths, stop, records } = await setUp({ "/order": "hang" });
  const hosts = ["a", "b", "c", "d", "e"];
  for (const host of hosts) orders.start({ host });
  await vi.waitUntil(() => paths.filter((path) => path === "/order").length === 4, 20_000);
  expect(hosts.filter((host) => orders.isRunning(host))).toEqual(["a", "b", "c", "d"]);
  stop.abort();
  await vi.waitUntil(() => !hosts.some((host) => orders.isRunning(host)), 20_000);
  expect([...records.values()].map((record) => Object.keys(record))).toEqual(Array.from({ length: 4 }, () => ["host", "order"]));
});

const inAnHour = { "Retry-After": "3600" };

test.each<[string, Parameters<typeof setUp>[0]]>([
  ["an order", { "/order": [200, { status: "processing" }, inAnHour] }],
  [
    "an order, as a date on the CA's clock",
    {
      "/order": [
        200,
        { status: "processing" },
        { Date: new Date(0).toUTCString(), "Retry-After": new Date(3_600_000).toUTCString() },
      ],
    },
  ],
  [
    "a finalization",
    { "/order": (url) => [200, { status: "ready", finalize: `${url}/csr` }], "/csr": [200, { status: "processing" }, inAnHour] },
  ],
  [
    "a challenge",
    {
      "/order": (url) => [200, { status: "pending", authorizations: [`${url}/authz`] }],
      "/authz": (url) => [200, { status: "pending", challenges: [{ type: "http-01", status: "pending", url: `${url}/start` }] }],
      "/start": [200, {}, inAnHour],
    },
  ],
])("polling resumes after the Retry-After of %s", async (_, replies) => {
  const { order, paths } = await setUp(replies);
  const startMs = Date.now();
  const record = await order();
  expect([record.order.url, paths.filter((path) => path === "/order").length]).toEqual([expect.stringMatching(/order$/), 1]);
  expect(record.failure.retryAtMs).toBeGreaterThanOrEqual(startMs + 3_600_000);
});

test("an order waits for a short Retry-After", async () => {
  const times: number[] = [];
  const { order } = await setUp({
    "/order": () => [200, { status: times.push(performance.now()) === 1 ? "processing" : "invalid" }, { "Retry-After": "1" }],
  });
  await order();
  expect(times[1] - times[0]).toBeGreaterThan(900);
});

test.each([
  ["names the certificate that it replaces", { status: 201 }, [true]],
  ["is repeated without `replaces` if the CA rejects it", { status: 409 }, [true, false]],
  ["is not repeated after a rate limit", { status: 429 }, [true]],
  ["has no `replaces` for a CA without renewal information", { status: 201, hasAri: false }, [false]],
  ["has no `replaces` for the certificate of another CA", { status: 201, issuer: "other" }, [false]],
])("a renewal %s", async (_, { status, hasAri = true, issuer }, expected) => {
  const { order, newOrders, directory } = await setUp({
    "/dir": (url) => [200, { newNonce: url, newAccount: url, newOrder: `${url}/new`, renewalInfo: hasAri ? url : undefined }],
    "/new": (url) => [status, {}, { Location: `${url}/order` }],
    "/order": [404, {}],
  });
  const pem = testPem(["a.test"]);
  const { renewalId = "missing" } = parseCertificate(pem).value;
  await order({
    host: "a.test",
    certificate: { directory: issuer ?? directory, pem: encryptText(box, pem, acmeLabels.host("a.test")) },
  });
  expect(newOrders.map(({ replaces }) => replaces)).toEqual(expected.map((isNamed) => (isNamed ? renewalId : undefined)));
});
