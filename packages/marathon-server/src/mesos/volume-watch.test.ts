import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { VolumesMeasuredEvent } from "@mesolite/marathon";
import { expect, it, onTestFinished } from "vitest";
import { VolumeWatch } from "./volume-watch.ts";

/** One server is both the agent and the master. With `errorCode`, the master does not have the agent. */
async function watching(body: unknown, errorCode?: string) {
  const server = createServer((_, response) =>
    response.writeHead(errorCode ? 404 : 200, { "Mesolite-Error-Code": errorCode ?? "" }).end(JSON.stringify(body)),
  ).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reports: VolumesMeasuredEvent["volumes"][] = [];
  const scopes: string[] = [];
  const watch = new VolumeWatch({
    agentIds: (scope) => new Set(scopes.push(scope) > 0 ? ["a"] : []),
    known: () => reports.at(-1) ?? [],
    unmarked: () => [],
    hostPathQueries: () => new Map(),
    agentAddress: () => Promise.resolve(errorCode ? undefined : address),
    masterUrl: () => `http://${address}`,
    authorization: undefined,
    feed: ({ volumes }) => reports.push(volumes),
    idle: () => Promise.resolve(),
  });
  const request = (method = "GET", path = "/v2/volumes", text = "", query = "") =>
    watch.refreshFor(method, path, new URLSearchParams(query), Buffer.from(text));
  return { reports, scopes, request };
}

const volume = { id: "pg#data#u", sizeMiB: 20, freeMiB: 5, usedMiB: 3 };

it("measures before the requests that depend on it, and reports only changes", async () => {
  const { reports, scopes, request } = await watching({ agentId: "a", volumes: [volume, { ...volume, id: "foreign" }] });
  await request();
  await request("GET", "/v2/apps//shop/pg/explain");
  await request("PUT", "/v2/pods/pod", '{"persistent":{}}');
  await request("PUT", "/v2/apps/web", "{}");
  await request("GET", "/v2/apps");
  expect(scopes).toEqual(["/", "/shop/pg", "/pod"]);
  expect(reports).toEqual([[{ uuid: "u", sizeMiB: 20, freeMiB: 5, usedMiB: 3 }]]);
});

it.each([null, { agentId: "b", volumes: [volume] }, { agentId: "a", volumes: [null] }])(
  "ignores the response %j",
  async (body) => {
    const { reports, request } = await watching(body);
    await request();
    expect(reports).toEqual([]);
  },
);

it.each([
  ["agentGone", ["gone"]],
  ["agentNotFound", ["gone"]],
  ["agentUnreachable", []],
  ["agentRecovered", []],
])("reports %s as %j", async (code, expected) => {
  const { reports, request } = await watching({}, code);
  await request();
  await expect.poll(() => reports).toEqual(expected);
});

it("measures before a change whose objections depend on whether a volume is empty", async () => {
  const { scopes, request } = await watching({ agentId: "a", volumes: [volume] });
  await request("POST", "/v2/releases/shop/rollback");
  await request("PUT", "/v2/apps/shop/db", '{"container":{}}', "enforce=true");
  expect(scopes).toEqual(["/shop", "/shop/db"]);
});

it("no longer reports a volume as empty once its agent fails to confirm that", async () => {
  const written = { state: "written", path: "a" };
  const body = {
    agentId: "a",
    volumes: [{ state: "empty" }, { state: "uploaded" }, written].map((files) => ({ ...volume, files })),
  };
  const { reports, request } = await watching(body);
  await request();
  body.agentId = "b";
  await request();
  expect(reports.at(-1)).toEqual(
    [undefined, undefined, written].map((files) => ({ ...volume, id: undefined, uuid: "u", files })),
  );
});
