/** Agents that the master marks as unable to store persistent volumes. */
import type { Attribute } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { places, resident } from "./resident-app.ts";

const marker: Attribute = { name: "mesolite_persistent_volumes", type: "TEXT", text: { value: "unsupported" } };
const upgradeAdvice = expect.stringMatching(/upgrade the agent/);

/** A cluster whose first agent has the given attributes. Tests change the list to upgrade or downgrade that agent. */
function clusterWith(attributes: readonly Attribute[], count = 1): FakeCluster {
  const all = agents(count).map((agent, i) => (i === 0 ? { ...agent, attributes } : agent));
  return new FakeCluster(all, { mesosRole: "apps" }).start();
}

/** The first agent restarts, and the master clears its decline filters. */
function restartAgent(c: FakeCluster): void {
  c.away.add(c.agents[0]?.id ?? "");
  c.offerFree();
  c.away.clear();
}

function hostsOfTasks(c: FakeCluster): readonly string[] {
  return [...new Set([...c.tasks.values()].map(({ agent }) => agent.hostname))];
}

const residentPod = {
  id: "/db",
  containers: [
    {
      name: "db",
      resources: { cpus: 0.1, mem: 32 },
      exec: { command: { shell: "sleep 1000" } },
      volumeMounts: [{ name: "data", mountPath: "data" }],
    },
  ],
  volumes: [{ name: "data", persistent: { size: 10 } }],
};

describe("in a mixed cluster", () => {
  it.each<[string, string, unknown]>([
    ["app", "/v2/apps", resident("/db", 3)],
    ["app with spread", "/v2/apps", resident("/db", 3, { spread: ["hostname"] })],
    ["pod", "/v2/pods", residentPod],
  ])("a resident %s is launched only on agents that support volumes", (_, path, definition) => {
    const c = clusterWith([marker], 2);
    expect(c.http("POST", path, definition).status).toBe(201);
    c.advance(30_000);
    expect([hostsOfTasks(c), c.http("GET", "/v2/deployments").json]).toEqual([[c.agents[1]?.hostname], []]);
  });

  it("an app without volumes uses all agents", () => {
    const c = clusterWith([marker], 2);
    c.http("POST", "/v2/apps", sleepApp("/web", 2, { constraints: [["hostname", "UNIQUE"]] }));
    c.advance(30_000);
    expect(hostsOfTasks(c)).toHaveLength(2);
  });
});

describe("if no agent supports volumes", () => {
  function expectUpgradeAdvice({ agents: misfits, help }: Json): void {
    expect(misfits).toMatchObject([{ mismatches: [{ text: expect.stringContaining("does not support persistent volumes") }] }]);
    expect(help).toMatchObject([{ text: upgradeAdvice }]);
  }

  it("a dry run recommends an upgrade", () => {
    const [app] = clusterWith([marker]).http("POST", "/v2/apps?dryRun=true", resident("/db")).json.apps;
    expect(app.waiting).toBe(1);
    expectUpgradeAdvice(app);
  });

  it("a resident app waits without a launch, explains why, and starts after the upgrade", () => {
    const attributes = [marker];
    const c = clusterWith(attributes);
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    expect(c.tasks.size).toBe(0);
    expectUpgradeAdvice(c.http("GET", "/v2/apps/db/explain").json);
    const [queued] = c.http("GET", "/v2/queue?embed=lastUnusedOffers").json.queue;
    expect(queued.lastUnusedOffers).toMatchObject([{ reason: ["NoCorrespondingReservationFound"] }]);

    attributes.pop();
    restartAgent(c);
    c.advance(2_000);
    expect(c.running("/db")).toHaveLength(1);
  });
});

it("an instance on a downgraded agent waits for the upgrade, and its volume is not reported as missing", () => {
  const attributes: Attribute[] = [];
  const c = clusterWith(attributes);
  c.http("POST", "/v2/apps", resident("/db"));
  c.advance(30_000);
  const agentId = c.agents[0]?.id ?? "";
  const [before, reserved] = [places(c, "/db"), c.reservations.of(agentId)];

  attributes.push(marker);
  c.reservations.missed(agentId, []);
  c.update(c.running("/db")[0]?.info.task_id.value ?? "", "TASK_FAILED");
  c.advance(1_200_000);
  expect(c.running("/db")).toEqual([]);
  expect(c.http("GET", "/v2/volumes").json.volumes).toMatchObject([{ state: "in-use" }]);
  const waits = expect.objectContaining({ kind: "waitsForData", text: upgradeAdvice });
  expect(c.http("GET", "/v2/apps/db/explain").json.causes).toContainEqual(waits);
  expect(c.http("POST", "/v2/apps/db/restart?dryRun=true").json.apps[0].causes).toContainEqual(waits);

  attributes.pop();
  c.reservations.missed(agentId, reserved);
  restartAgent(c);
  c.advance(2_000);
  expect(places(c, "/db")).toEqual(before);
});
