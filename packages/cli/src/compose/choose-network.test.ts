import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import type { AppInput } from "@mesolite/api";
import { expect, onTestFinished, test, vi } from "vitest";
import { converted } from "../../../compose/test/compose.ts";
import { serve } from "../../test/serve.ts";
import { apply } from "../apply/apply.ts";

interface Group {
  readonly apps: readonly AppInput[];
  readonly isolateLater?: readonly string[];
}

const shop = "name: shop\nservices:\n  db: { image: postgres, expose: [7000] }\n  web: { image: app }\n";
const ready = { isReady: true, isolation: false };
const isolated = { isReady: true, isolation: true };

/** Starts a mock Marathon that stores one group, and returns a function that applies a file to it. */
async function startMarathon(jobs: readonly object[] = []) {
  const dir = mkdtempSync(`${tmpdir()}/mesolite-network-`);
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(dir, { recursive: true });
  });
  const sent: Group[] = [];
  const responses: Record<string, unknown> = {
    "/v2/groups/shop": {},
    "/v2/images::inspect": { state: "found", image: { volumes: [] } },
    "/v2/cluster/teams": { teams: [{ name: "shop" }] },
    "/v2/services": { services: [] },
    "/v2/services::watchers": { watchers: [] },
    "/v1/jobs": jobs,
    "/v2/apps": { apps: [] },
  };
  const withDefaults = ({ container, ...app }: AppInput) => ({
    instances: 1,
    ...app,
    container: { ...container, portMappings: container?.portMappings?.map((port) => ({ protocol: "tcp", ...port })) },
  });
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const [path = "", query = ""] = request.url?.split("?") ?? [];
      if (query.includes("dryRun")) return response.end('{"steps":[],"apps":[],"deployments":[]}');
      if (request.method !== "PUT" && path !== "/v2/releases") return response.end(JSON.stringify(responses[path] ?? []));
      const { definitions = [JSON.parse(body)], isolateLater } = JSON.parse(body);
      sent.push({ ...definitions[0], isolateLater });
      responses["/v2/groups/shop"] = { apps: sent.at(-1)?.apps.map(withDefaults) };
      return response.end('{"deploymentId":"d"}');
    });
  });
  return async (content: string, network?: object) => {
    responses["/v2/info"] = { network, marathon_config: { cluster_api: true }, hasObjections: true };
    writeFileSync(`${dir}/file.yaml`, content);
    stderr.mockClear();
    await apply([dir], { wait: true, master: "", marathon });
    return { sent: sent.splice(0), said: stderr.mock.calls.join("") };
  };
}

/** Describes the network and the ports of the database. */
function summary({ apps: [db] }: Group): string {
  const { mode, name, labels } = db?.networks?.[0] ?? {};
  const ports = db?.container?.portMappings?.map(({ hostPort, clusterPort }) => `${hostPort === 0 ? "host:" : ""}${clusterPort}`);
  return [name ?? mode, ...(labels?.["mesolite.internal"] ? ["internal"] : []), ...(ports ?? [])].join(" ");
}

test.each([
  [undefined, "has no cluster network"],
  [{ isReady: false }, "is not ready"],
])("with the network %j, a project uses host ports and says why", async (network, reason) => {
  const { sent, said } = await (await startMarathon())(shop, network);
  expect(sent.map(summary)).toEqual(["container/bridge host:7000 host:5432"]);
  expect(said).toMatch(new RegExp(`"networks" does not isolate.*${reason}`));
});

test("a new project has only its declared ports, and loses one that leaves the file", async () => {
  const applied = await startMarathon();
  const { sent, said } = await applied(shop, isolated);
  expect([sent.map(summary), said]).toEqual([["/shop/default 7000"], ""]);
  expect((await applied(shop.replace("7000", "7001"), isolated)).sent.map(summary)).toEqual(["/shop/default 7001"]);
});

const both = ["/shop/db", "/shop/web"];

test.each([
  ["the same file", shop, ready, "/shop/default 7000", []],
  ["a file without its port", shop.replace("7000", ""), ready, "/shop/default", []],
  ["isolation", `${shop}  alone: { image: a, network_mode: none }`, isolated, "/shop/default 7000", both],
  ["an internal network", `${shop}networks: { default: { internal: true } }`, ready, "/shop/default internal 7000", both],
])("a move with %s names its steps, and a further apply is the same", async (_, content, network, result, later) => {
  const applied = await startMarathon();
  await applied(shop);
  const move = await applied(content, network);
  expect([move.sent.map(summary), move.sent[0]?.isolateLater]).toEqual([[result], later]);
  expect(move.said).toContain(later.length === 0 ? "restarts its services once" : "in two steps");
  expect(await applied(content, network)).toEqual({
    sent: [{ ...move.sent[0], isolateLater: [] }],
    said: expect.not.stringContaining("move"),
  });
});

test("a project never leaves the cluster network silently", async () => {
  const applied = await startMarathon();
  const { sent } = await applied(shop, ready);
  expect((await applied(shop, { isReady: false })).sent).toEqual(sent);
  await expect(applied(shop)).rejects.toThrow("Marathon reports no such network");
  expect((await applied(JSON.stringify(converted(shop).project?.group), ready)).said).toContain("off the cluster network");
});

test("a project that is the group of a team shares no network with other top-level projects", async () => {
  const { sent } = await (await startMarathon())(`${shop}networks: { default: { name: proxy } }`, isolated);
  expect(sent.map(summary)).toEqual(["/shop/proxy 7000"]);
});

test("the move names the jobs that it affects, once", async () => {
  const run = { docker: { image: "a" }, networks: [] };
  const applied = await startMarathon([
    { id: "shop.dump", run },
    { id: "shop.script", run: { networks: [] } },
    { id: "shop.host", run: { ...run, networks: [{ mode: "host" }] } },
    { id: "shop.member", run: { ...run, networks: [{ mode: "container" }] } },
    { id: "blog.dump", run },
  ]);
  await applied(shop);
  expect((await applied(shop, ready)).said).toMatch(/leave the host network.*: shop.dump\. .*\n.*: shop.script, shop.host\n/);
  expect((await applied(shop, ready)).said).toBe("");
});
