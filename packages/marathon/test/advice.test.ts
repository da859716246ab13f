/** The advice in an explanation: each suggestion is feasible, sufficient on its own, and listed once. */
import type { ClusterCapacity } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { adviceFor } from "../src/explain/advice.ts";

/** Returns the explanation, completed with the master's data about the agents, which have 4 CPUs and 4096 MiB each. */
function explained(c: FakeCluster, id: string, more: Partial<ClusterCapacity> = {}): Json {
  const answer = c.http("GET", `/v2/apps/${id}/explain`).json;
  const total = { cpus: 4, mem: 4096, disk: 10_000 };
  const capacities = c.agents.map(({ id: agentId, hostname }) => ({ agentId, hostname, total }));
  const largeEnough = answer.needs.cpus <= 4 && answer.needs.mem <= 4096 ? capacities.length : 0;
  return c.explainWith(id, { largeEnough, nearest: capacities[0]!, agents: capacities, ...more });
}

const texts = ({ help }: Json): string[] => help.map(({ text }: Json) => text);

describe("advice", () => {
  it("suggests shrinking an app that is larger than any agent or adding a larger agent, once for all agents", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 15 }));
    c.advance(1000);
    expect(texts(explained(c, "/big"))).toEqual([
      "lower cpus from 15 to 4: the app then fits on host-0",
      "add an agent with at least 15 cpus and 32 mem",
    ]);
  });

  it("names the keys of a Compose file", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 5, mem: 5000, labels: { MESOLITE_COMPOSE_SERVICE: "big" } }));
    c.advance(1000);
    expect(texts(explained(c, "/big"))[0]).toBe(
      "lower deploy.resources.reservations.cpus from 5 to 4; and lower mem_reservation from 5000m to 4096m: the service then fits on host-0",
    );
  });

  it("suggests requesting less or freeing resources when agents are full, and the suggested patch works", () => {
    const c = cluster(2);
    c.http("POST", "/v2/apps", sleepApp("/full", 2, { cpus: 3.5 }));
    c.advance(20_000);
    c.http("POST", "/v2/apps", sleepApp("/late", 1, { cpus: 2 }));
    c.advance(1000);
    const answer = explained(c, "/late");
    expect(texts(answer)).toEqual(["lower cpus from 2 to 0.5: the app then fits on host-0", "free 1.5 cpus on host-0"]);
    const [{ patch }] = answer.help;
    const dry = c.http("PUT", "/v2/apps//late?dryRun=true&force=true", patch);
    expect(dry.json.apps).toMatchObject([{ waiting: 0 }]);
    c.http("PUT", "/v2/apps//late?force=true", patch);
    c.advance(20_000);
    expect(c.running("/late")).toHaveLength(1);
  });

  it.each([
    ["cannot be replaced where it is", {}, "scale the app to 4: there is no capacity for more instances", 4],
    ["may stop old ones first", { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }, "lower cpus from 1.5 to 1", 6],
  ])("covers a partly running app that %s", (_what, upgradeStrategy, advice, running) => {
    const c = cluster(2);
    c.http("POST", "/v2/apps", sleepApp("/six", 6, { cpus: 1.5, upgradeStrategy }));
    c.advance(30_000);
    expect(c.running("/six")).toHaveLength(4);
    const answer = explained(c, "/six");
    expect(texts(answer)[0]).toContain(advice);
    c.http("PUT", "/v2/apps//six?force=true", answer.help[0].patch);
    c.advance(120_000);
    expect([c.running("/six").length, c.http("GET", "/v2/deployments").json]).toEqual([running, []]);
  });

  it("covers contradictory constraints", () => {
    const racks = agents(2).map((agent, i) => ({
      ...agent,
      attributes: [{ name: "rack", type: "TEXT" as const, text: { value: `r${i}` } }],
    }));
    const c = new FakeCluster(racks).start();
    const constraints = [
      ["rack", "IS", "r0"],
      ["rack", "IS", "r1"],
    ];
    c.http("POST", "/v2/apps", sleepApp("/torn", 1, { constraints }));
    c.advance(1000);
    const answer = explained(c, "/torn");
    expect(texts(answer)).toEqual([
      "change the constraint rack IS r1 to rack IS r0: the app then fits on host-0",
      "change the constraint rack IS r0 to rack IS r1: the app then fits on host-1",
    ]);
    c.http("PUT", "/v2/apps//torn?force=true", answer.help[0].patch);
    c.advance(20_000);
    expect(c.running("/torn")).toHaveLength(1);
  });

  it.each(["IS", "CLUSTER", "LIKE"])("corrects a machine's name in the constraint hostname %s", (operator) => {
    const machines = agents(5).map((agent, i) => ({
      ...agent,
      attributes: [{ name: "machine", type: "TEXT" as const, text: { value: `w${i}` } }],
    }));
    const c = new FakeCluster(machines).start();
    c.http("POST", "/v2/apps", sleepApp("/pinned", 1, { constraints: [["hostname", operator, "w4"]] }));
    c.advance(1000);
    const answer = explained(c, "/pinned");
    expect(texts(answer)[0]).toBe(
      `change the constraint hostname ${operator} w4 to machine ${operator} w4: the app then fits on host-4`,
    );
    c.http("PUT", "/v2/apps//pinned?force=true", answer.help[0].patch);
    c.advance(20_000);
    expect(c.running("/pinned")).toHaveLength(1);
  });

  it("stays when another team's role receives an offer of the same agent", () => {
    const c = cluster(1);
    for (const id of ["/shop", "/data"]) c.http("POST", "/v2/groups", { id, enforceRole: true });
    c.advance(1000);
    c.http("POST", "/v2/apps", sleepApp("/shop/big", 1, { cpus: 15 }));
    c.advance(10_000);
    const before = texts(explained(c, "/shop/big"));
    expect(before[0]).toContain("lower cpus");
    c.http("POST", "/v2/apps", sleepApp("/data/big", 1, { cpus: 15 }));
    c.advance(10_000);
    const offers = c.availableCapacity("data").agents.map(({ offer }) => offer);
    c.dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers } } });
    expect(texts(explained(c, "/shop/big"))).toEqual(before);
  });

  it("suggests sharing a host or adding one when UNIQUE leaves no host", () => {
    const c = cluster(2);
    c.http("POST", "/v2/apps", sleepApp("/spread", 3, { constraints: [["hostname", "UNIQUE"]] }));
    c.advance(30_000);
    expect(c.running("/spread")).toHaveLength(2);
    expect(texts(explained(c, "/spread"))).toEqual([
      "change the constraint hostname UNIQUE to hostname MAX_PER 2: the app then fits on host-0",
      "add an agent with at least 0.1 cpus and 32 mem",
    ]);
  });

  it("suggests only waiting during a backoff", () => {
    const c = cluster(1);
    c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
    c.http("POST", "/v2/apps", sleepApp("/loop", 1, { backoffSeconds: 8 }));
    c.advance(500);
    expect(explained(c, "/loop").help).toMatchObject([{ kind: "wait", text: expect.stringMatching(/^wait [\d.]+ s: /) }]);
  });

  it("suggests raising the quota, not freeing resources that the role may not use", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { cpus: 5 }));
    c.advance(1000);
    const answer = explained(c, "/a", { limitLeft: { cpus: 1 } });
    expect(answer.causes).toMatchObject([{ kind: "quotaLimit", role: "*", lacking: { cpus: 4 } }, { kind: "offersDoNotFit" }]);
    expect([answer.agents, texts(answer)]).toEqual([[], ["raise the quota limit of role * by 4 cpus"]]);
    expect(texts(explained(c, "/a", { headroomLeft: { cpus: 1 } }))).toEqual([
      "lower the quota guarantees of other roles by 4 cpus",
    ]);
  });

  it("covers a port that is in use", () => {
    const c = cluster(1);
    const port = { requirePorts: true, portDefinitions: [{ port: 31_005 }] };
    c.http("POST", "/v2/apps", sleepApp("/first", 1, port));
    c.advance(20_000);
    c.http("POST", "/v2/apps", sleepApp("/second", 1, port));
    c.advance(1000);
    expect(texts(explained(c, "/second"))).toEqual([
      "use a dynamic port, or make sure that port 31005 is free and listed in an agent's --resources",
    ]);
  });

  it("combines several obstacles into one sufficient change", () => {
    const c = cluster(2);
    const constraints = [["hostname", "IS", "elsewhere"]];
    c.http("POST", "/v2/apps", sleepApp("/both", 1, { cpus: 5, constraints }));
    c.advance(1000);
    const answer = explained(c, "/both");
    expect(texts(answer)[0]).toBe(
      "change the constraint hostname IS elsewhere to hostname IS host-0; and lower cpus from 5 to 4: the app then fits on host-0",
    );
    c.http("PUT", "/v2/apps//both?force=true", answer.help[0].patch);
    c.advance(20_000);
    expect(c.running("/both")).toHaveLength(1);
  });

  it("an agent that is gone is not recommended", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 15 }));
    c.advance(1000);
    expect(explained(c, "/big", { agents: [] })).toMatchObject({ agents: [], help: [{ kind: "addAgent" }] });
  });
});

it("waiting for offers is not the only advice for an app whose tasks fail", () => {
  const causes = [
    { kind: "tasksFail", message: "Command exited with status 3" },
    { kind: "asksSoon", leftMs: 1700 },
  ] as never;
  expect(adviceFor({ needs: {}, causes, agents: [] }).map(({ kind }) => kind)).toEqual(["mend", "wait"]);
});
