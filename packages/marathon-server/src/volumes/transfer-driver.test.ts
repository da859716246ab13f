import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import type { Transfer, TransferStatus } from "@mesolite/base";
import type { MarathonState } from "@mesolite/marathon";
import { createHttpApp, fetchText, listenHttp } from "@mesolite/net";
import { LeaderProxy } from "@mesolite/service";
import { expect, it, onTestFinished, vi } from "vitest";
import { errorPage } from "../http/error-response.ts";
import { streamContent } from "./stream-content.ts";
import { TransferDriver, type TransferDriverParts } from "./transfer-driver.ts";

const volume = { role: "shop", persistenceId: "db#data#1" };
const copy: Transfer = { kind: "copy", sourceAgentId: "source", volumes: [{ from: volume, to: volume }], isFinal: false };
const running = JSON.stringify({ state: "running", doneBytes: 1 });
type Agent = (request: IncomingMessage, response: ServerResponse) => unknown;

async function listen(listener: RequestListener): Promise<string> {
  const server = await listenHttp({ host: "127.0.0.1", port: 0, listener });
  onTestFinished(() => server.close(0));
  return `127.0.0.1:${server.port}`;
}

async function drive(transfer: Transfer, agent: Agent, parts: Partial<TransferDriverParts> = {}) {
  const address = await listen((request, response) => void agent(request, response));
  const statuses: TransferStatus[] = [];
  const transfers = new TransferDriver({
    agentAddress: () => Promise.resolve(address),
    authorization: undefined,
    repository: () => Promise.reject(new Error("The passphrase is wrong")),
    feed: (event) => void (event.kind === "transferReported" && statuses.push(event.status)),
    warn: () => {},
    ...parts,
  });
  onTestFinished(() => transfers.close());
  const order = { id: "t1", agentId: "target", transfer };
  transfers.start("o1", order);
  const result = () => vi.waitUntil(() => statuses.find(({ state }) => state !== "running"), { timeout: 10_000, interval: 5 });
  return { address, transfers, order, result };
}

/** Returns the URL of the content on a Marathon that is not the leader. */
async function contentUrl(transfer: Transfer, content: Agent): Promise<string> {
  const { transfers, order } = await drive(transfer, (request, response) =>
    request.url?.endsWith("/content") ? content(request, response) : response.end(running),
  );
  const record = { kind: transfer.kind, target: "/db", sets: [], step: "copying", passes: 0, order };
  const state = { config: {}, volumeOperations: { active: new Map([["o1", record]]), finished: new Map() } };
  const app = createHttpApp({ errorPage });
  app.route("*", "/v2/volume-operations/:operationId/content", (request) =>
    streamContent({ state: () => state as unknown as MarathonState, transfers }, request, {}),
  );
  const leader = await listen(app.listener);
  const timeouts = { connectTimeoutMs: 5_000, readTimeoutMs: 5_000 };
  const proxy = new LeaderProxy({
    self: "standby",
    leader: () => leader,
    urlOf: (at) => `http://${at}`,
    own: () => undefined,
    ...timeouts,
  });
  onTestFinished(() => proxy.close());
  return `http://${await listen(proxy.listener)}/v2/volume-operations/o1/content`;
}

it("passes the source's grant to the target, polls until the end, and deletes the transfer", async () => {
  const requests: string[] = [];
  const { address, transfers, order, result } = await drive(copy, async (request, response) => {
    requests.push(`${request.method} ${request.url} ${await text(request)}`);
    response.end({ POST: "secret", PUT: running, GET: '{"state":"done","doneBytes":2}' }[request.method ?? ""]);
  });
  expect(await result()).toMatchObject({ state: "done", doneBytes: 2 });
  await transfers.end(order);
  expect(requests).toEqual([
    `POST /volumes/grants ${JSON.stringify(copy)}`,
    `PUT /volumes/transfers/t1 ${JSON.stringify({ transfer: copy, source: { address, grant: "secret" } })}`,
    "GET /volumes/transfers/t1?waitMs=1000 ",
    "DELETE /volumes/transfers/t1 ",
  ]);
});

it.each([
  ["POST", 404, "Apache Mesos", false],
  ["PUT", 404, "Apache Mesos", false],
  ["PUT", 403, "responded with 403", false],
  ["PUT", 503, "responded with 503", true],
  ["GET", 404, "restarted during the transfer", true],
])("reports a %s that returns %i", async (method, status, message, isRetryable) => {
  const { result } = await drive(copy, (request, response) =>
    response.writeHead(request.method === method ? status : 200).end(running),
  );
  expect(await result()).toMatchObject({ state: "failed", message: expect.stringContaining(message), isRetryable });
});

it("fails with the problem of the repository", async () => {
  const { result } = await drive({ kind: "restore", volumes: [] }, (_, response) => response.end(running));
  expect(await result()).toMatchObject({ message: "The passphrase is wrong", isRetryable: false });
});

it("passes an upload on before it has ended, and accepts only one", async () => {
  const body = new PassThrough();
  let received = "";
  const url = await contentUrl({ kind: "import", to: volume }, (request, response) => {
    request.once("data", () => body.end("second")).on("data", (chunk) => (received += String(chunk)));
    request.on("end", () => response.end());
  });
  body.write("first ");
  expect([(await fetchText(url, { method: "PUT", body })).status, received]).toEqual([204, "first second"]);
  expect((await fetchText(url, { method: "PUT", json: "" })).status).toBe(409);
});

it("returns the agent's error in the middle of an upload", async () => {
  const url = await contentUrl({ kind: "import", to: volume }, (_, response) => response.writeHead(422).end("not a tar file"));
  const body = new PassThrough();
  body.write("junk");
  expect((await fetchText(url, { method: "PUT", body })).text).toContain("The import failed: not a tar file");
});

it("never ends a truncated export as if it were complete", async () => {
  const transfer: Transfer = { kind: "export", from: volume, hooks: [] };
  expect((await fetchText(await contentUrl(transfer, (_, response) => response.end("whole")))).text).toBe("whole");
  const url = await contentUrl(transfer, (_, response) => response.write("part", () => response.destroy()));
  await expect(fetchText(url)).rejects.toThrow();
});

it("reports a backup as done only with the result of saving the cluster", async () => {
  const backup: Transfer = { kind: "backup", volumes: [], tags: [], hooks: [] };
  const { result } = await drive(backup, (_request, response) => response.end('{"state":"done"}'), {
    repository: () => Promise.resolve({ location: "/backups", passphrase: "p", environment: {} }),
    saveCluster: () => Promise.resolve("The cluster was not saved"),
  });
  expect(await result()).toMatchObject({ state: "done", message: "The cluster was not saved" });
});
