import { Allocator, type ExplainRequest, type FrameworkTraits } from "@mesolite/allocator";
import { must, Random } from "@mesolite/base";
import {
  allocate,
  limitsFromNumbers,
  parseResources,
  quantitiesFromNumbers,
  quantitiesOf,
  quantitiesToNumbers,
  type Resources,
} from "@mesolite/resources";
import { seesEverything, Viewer } from "@mesolite/http-api";
import { Offer } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { replyOf, textOf } from "../../../test/ask.ts";
import {
  agentId,
  clusterState,
  commandFramework,
  contextOf,
  endedFramework,
  groupFramework,
  requestOf,
} from "../../../test/cluster.ts";
import type { OfferRecord } from "../../state/index.ts";
import type { OfferExplanation } from "@mesolite/api";

const traits: FrameworkTraits = {
  multiRole: true,
  gpuResources: false,
  regionAware: false,
  sharedResources: false,
  revocableResources: false,
  reservationRefinement: true,
};
const nowMs = contextOf(clusterState()).nowMs;
const state = clusterState();

function res(text: string): Resources {
  const parsed = parseResources(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

/** Builds a separate allocator with the recorded cluster's agent and two of its frameworks. */
function cluster(total = "cpus:4;mem:4096", used: ReadonlyMap<string, Resources> = new Map()): Allocator {
  const allocator = new Allocator();
  const agent = { hostname: "agent.example", multiRole: true, hierarchicalRole: true, region: undefined };
  for (const id of [groupFramework, commandFramework])
    allocator.addFramework(id, { roles: [...(state.frameworks.get(id)?.roles ?? [])], suppressedRoles: [], traits }, true, 0);
  allocator.addAgent({ id: agentId, traits: agent, total: res(total), used, active: true }, nowMs - 180_000);
  return allocator;
}

function explain(query: string, allocator: Allocator, more: Parameters<typeof contextOf>[1] = {}): OfferExplanation {
  const reply = replyOf(requestOf(`GET /explain?${query}`), contextOf(state, { allocator, ...more }));
  expect(reply.status).toBe(200);
  return JSON.parse(textOf(reply.body)) as OfferExplanation;
}

function refusal(query: string): string {
  const reply = replyOf(requestOf(`GET /explain?${query}`), contextOf(state, { allocator: cluster() }));
  return `${reply.status} ${textOf(reply.body)}`;
}

describe("GET /explain", () => {
  it("shows only the amounts of a holder to a caller who may not view every task", () => {
    const [role = ""] = state.frameworks.get(commandFramework)?.roles ?? [];
    const total = "cpus:4;mem:4096;disk(payroll):100";
    const allocator = cluster(total, new Map([[commandFramework, allocate(res(total), role)]]));
    const shown = (viewer) => JSON.stringify(explain(`framework_id=${groupFramework}`, allocator, { viewer }));
    expect(shown(seesEverything)).toContain("disk(");
    const limited = shown(Object.assign(new Viewer(), { seesAll: false, mayAlways: () => false }));
    expect(limited).toContain("disk:100");
    expect(limited).not.toContain("payroll");
  });

  it("reports the holders, their resources and start times, and a remedy", () => {
    const allocator = cluster();
    const [role = ""] = state.frameworks.get(commandFramework)?.roles ?? [];
    allocator.suppress(groupFramework, [], 0);
    allocator.allocate({ nowMs: nowMs - 180_000, random: new Random(1), scope: "all" });
    allocator.revive(groupFramework, []);
    const [framework] = explain(`framework_id=${groupFramework}`, allocator).frameworks;
    const [answer] = framework?.roles ?? [];
    expect(framework).toMatchObject({ frameworkId: groupFramework, name: "group", phase: "active" });
    expect(answer?.summary).toMatchObject([{ kind: "nothingFree", agents: 1 }]);
    expect(answer?.agents).toMatchObject([
      {
        agentId,
        hostname: "agent.example",
        reason: { kind: "nothingFree", holders: [{ frameworkId: commandFramework, role, sinceMs: nowMs - 180_000 }] },
        changes: [{ kind: "free" }],
      },
    ]);
    const name = state.frameworks.get(commandFramework)?.info.name;
    expect(answer?.agents[0]?.text).toContain(`${name} (role ${role}) has held cpus:4; mem:4096 for 3 min`);
  });

  it("reports holders and reservations when only disk and ports are free", () => {
    const [role = ""] = state.frameworks.get(commandFramework)?.roles ?? [];
    const used = new Map([[commandFramework, allocate(res("cpus:4;mem:4096"), role)]]);
    const allocator = cluster("cpus:4;mem:4096;mem(ops):512;disk:2048", used);
    const [agent] = explain(`framework_id=${groupFramework}`, allocator).frameworks[0]?.roles[0]?.agents ?? [];
    const name = state.frameworks.get(commandFramework)?.info.name;
    expect(agent?.text).toBe(
      "only disk:2048 is free, and an offer needs at least cpus 0.01 or mem 32; " +
        `${name} (role ${role}) has held cpus:4; mem:4096 for 3 min; the other free resources are reserved for ops`,
    );
    expect(agent?.reason).toMatchObject({ kind: "tooSmall", holders: [{ frameworkName: name, offered: {} }] });
  });

  it("reports the framework that comes first, and quota limits", () => {
    const [role = ""] = state.frameworks.get(commandFramework)?.roles ?? [];
    const used = new Map([[groupFramework, allocate(res("cpus:1"), state.frameworks.get(groupFramework)?.roles[0] ?? "")]]);
    const text = (allocator: Allocator, id: string): string | undefined =>
      explain(`framework_id=${id}`, allocator).frameworks[0]?.roles[0]?.agents[0]?.text;
    const name = state.frameworks.get(commandFramework)?.info.name;
    expect(text(cluster(undefined, used), groupFramework)).toBe(
      `nothing prevents an offer, but ${name} (role ${role}) comes first, because of a lower share or a quota guarantee`,
    );
    expect(text(cluster(undefined, used), commandFramework)).toBe(
      "nothing prevents an offer: the agent is offered in the next allocation round",
    );
    const limited = cluster(undefined, used);
    limited.updateQuota(role, { guarantees: new Map(), limits: limitsFromNumbers({ cpus: 0, mem: 16 }) });
    expect(text(limited, commandFramework)).toMatch(
      new RegExp(`^the quota limit of role .* \\(cpus 0 and mem 16\\) leaves too few resources for an offer: the role consumes `),
    );
  });

  it("reports a filter's expiry only once", () => {
    const allocator = cluster();
    const offers = allocator.allocate({ nowMs: nowMs - 8000, random: new Random(1), scope: "all" });
    for (const offer of offers) allocator.recover({ ...offer, filters: { refuseSeconds: 120 } }, nowMs - 8000);
    const declined = offers[0]?.frameworkId ?? "";
    const [agent] = explain(`framework_id=${declined}&agent_id=${agentId}`, allocator).frameworks[0]?.roles[0]?.agents ?? [];
    expect(agent?.text).toBe("the framework declined an offer 8 s ago");
    expect(agent?.changeTexts).toEqual(["wait 112 s, or make the framework revive offers"]);
  });

  it("counts machines that are down for maintenance, whose agents are not listed", () => {
    const machines = new Map([...state.machines].map(([key, machine]) => [key, { ...machine, mode: "DOWN" as const }]));
    const answer = explain(`framework_id=${groupFramework}`, cluster(), { state: { ...state, machines } });
    expect(answer.frameworks[0]?.roles[0]?.summary.at(-1)).toMatchObject({ kind: "machineDown", agents: 1 });
  });

  it("distinguishes a draining agent from a drained one", () => {
    const allocator = cluster();
    allocator.setAgentActive(agentId, false);
    const texts = (["DRAINING", "DRAINED"] as const).map((drained) => {
      const drain = { state: drained, config: {} };
      const agents = new Map([...state.agents].map(([id, agent]) => [id, { ...agent, deactivated: true, drain }]));
      const { frameworks } = explain(`framework_id=${groupFramework}`, allocator, { state: { ...state, agents } });
      return frameworks[0]?.roles[0]?.agents[0]?.text;
    });
    expect(texts).toEqual([expect.stringMatching(/is draining/), expect.stringMatching(/is drained/)]);
  });

  it("distinguishes a deactivated agent from a disconnected one", () => {
    const allocator = cluster();
    allocator.setAgentActive(agentId, false);
    const texts = ([true, false] as const).map((connected) => {
      const agents = new Map([...state.agents].map(([id, agent]) => [id, { ...agent, connected, deactivated: true }]));
      const context = { state: { ...state, agents } };
      return explain(`framework_id=${groupFramework}`, allocator, context).frameworks[0]?.roles[0]?.agents[0]?.text;
    });
    expect(texts).toEqual(["an operator deactivated the agent", "the agent is not connected to the master"]);
  });

  it("limits the pairs to 100,000 evaluations and divides the listed agents among them", () => {
    const of = must(state.frameworks.get(groupFramework), groupFramework);
    const asked: ExplainRequest[] = [];
    const explained = { reason: undefined, share: 0, roleShare: 0, counts: {}, agents: [] };
    const allocator = Object.assign(new Allocator(), {
      explain: (request: ExplainRequest) => {
        asked.push(request);
        return [{ ...explained, role: "many" }];
      },
    });
    const ask = (agents: number, frameworks: number, query: string): readonly [number, number | undefined, number] => {
      const agent = must(state.agents.get(agentId), agentId);
      const many = Array.from({ length: frameworks }, (_, i) => [`f${i}`, { ...of, id: `f${i}`, roles: ["many"] }] as const);
      const crowd = Array.from({ length: agents - 1 }, (_, i) => [`a${i}`, agent] as const);
      const large = { ...state, frameworks: new Map(many), agents: new Map([[agentId, agent], ...crowd]) };
      asked.length = 0;
      const reply = replyOf(requestOf(`GET /explain?role=many${query}`), contextOf(large, { allocator }));
      return [asked.length, asked[0]?.limit, (JSON.parse(textOf(reply.body)) as OfferExplanation).leftOut];
    };
    expect(ask(10, 3, "")).toEqual([3, 9, 0]);
    expect(ask(10_000, 12, "")).toEqual([10, 3, 2]);
    expect(ask(30_000, 12, "&limit=100")).toEqual([3, 34, 9]);
    expect(ask(200_000, 2, "")).toEqual([1, 25, 1]);
    expect(ask(200_000, 12, `&agent_id=${agentId}`)).toEqual([10, 3, 2]);
  });

  it("explains a role for all of its frameworks, and a paused allocator", () => {
    const [role = ""] = state.frameworks.get(groupFramework)?.roles ?? [];
    const allocator = cluster();
    expect(explain(`role=${role}`, allocator).frameworks.map((f) => f.frameworkId)).toContain(groupFramework);
    allocator.suppress(groupFramework, [], nowMs - 60_000);
    expect(explain(`framework_id=${groupFramework}`, allocator).frameworks[0]?.roles[0]?.text).toMatch(
      /suppressed offers .* 60 s ago/,
    );
    allocator.revive(groupFramework, []);
    allocator.pause();
    expect(explain(`framework_id=${groupFramework}`, allocator).frameworks[0]?.roles[0]?.reason).toEqual({ kind: "recovering" });
  });

  it("reports whether any agent can fit a task, the nearest one otherwise, and the totals of requested agents", () => {
    const room = (query: string) => explain(`framework_id=${groupFramework}${query}`, cluster()).room;
    const { id, info, total } = must(state.agents.get(agentId), agentId);
    const whole = { agentId: id, hostname: info.hostname, total: quantitiesToNumbers(quantitiesOf(total)) };
    expect(room("")).toBeUndefined();
    expect(room("&cpus=0.1&mem=32&disk=0&gpus=0")).toEqual({ largeEnough: 1, agents: [] });
    expect(room("&cpus=6400")).toEqual({ largeEnough: 0, nearest: whole, agents: [] });
    expect(room(`&cpus=0.1&agents=${agentId},none`)?.agents).toEqual([whole]);
    expect(refusal(`framework_id=${groupFramework}&cpus=many`)).toMatch(/^400 .*'cpus'/);
  });

  it("does not suggest freeing more than an agent's total", () => {
    const allocator = new Allocator({ minAllocatable: [quantitiesFromNumbers({ cpus: 16 })] });
    const roles = [...(state.frameworks.get(groupFramework)?.roles ?? [])];
    allocator.addFramework(groupFramework, { roles, suppressedRoles: [], traits }, true, 0);
    const agent = { hostname: "agent.example", multiRole: true, hierarchicalRole: true, region: undefined };
    allocator.addAgent({ id: agentId, traits: agent, total: res("cpus:0.67;mem:64"), used: new Map(), active: true }, 0);
    expect(explain(`framework_id=${groupFramework}`, allocator).frameworks[0]?.roles[0]?.agents[0]?.changeTexts).toEqual([
      "lower the framework's minimum offer size (cpus 16), or use a larger agent: this one has only cpus 0.67 in total",
    ]);
  });

  it("rejects invalid requests with an error message", () => {
    expect(refusal("")).toMatch(/^400 Specify a framework or a role/);
    expect(refusal(`framework_id=${groupFramework}&limit=1000`)).toMatch(/^400 .*'limit'/);
    expect(refusal("framework_id=nobody")).toMatch(/^404 Unknown framework nobody/);
    expect(refusal(`framework_id=${endedFramework}`)).toMatch(/^404 .* was removed/);
    expect(refusal("role=nobodys")).toMatch(/^404 No framework is subscribed to role nobodys/);
    expect(refusal(`framework_id=${groupFramework}&agent_id=none`)).toMatch(/^404 Unknown agent none/);
  });
});

describe("GET /prospects", () => {
  const ask = (query: string, allocator = cluster()) => {
    const reply = replyOf(requestOf(`GET /prospects${query}`), contextOf(state, { allocator }));
    return { status: reply.status, text: textOf(reply.body) };
  };

  it("returns the possible offer and the total resources of each agent", () => {
    const { status, text } = ask(`?framework_id=${groupFramework}&role=new`);
    expect(status).toBe(200);
    const { agents, ...rest } = JSON.parse(text);
    expect(agents).toMatchObject([{ offer: { hostname: "agent.example", agent_id: { value: agentId } }, total: { cpus: 4 } }]);
    expect(Offer.fromJson(agents[0].offer).resources).toMatchObject([{ name: "cpus", scalar: { value: 4 } }, { name: "mem" }]);
    expect(rest).toEqual({ excluded: [], limitLeft: {}, headroomLeft: {}, isPaused: false });
  });

  it("includes resources offered to the framework and offers that others are returning", () => {
    const busy = clusterState();
    const offered = (id: string, frameworkId: string, role: string, text: string) => {
      busy.offers.set(id, { id, frameworkId, agentId, role, resources: allocate(res(text), role) } as unknown as OfferRecord);
      busy.offersByAgent.set(agentId, new Set([...(busy.offersByAgent.get(agentId) ?? []), id]));
    };
    offered("own", groupFramework, "new", "cpus:1;cpus(else):1");
    offered("others", commandFramework, "*", "cpus:1");
    offered("returning", commandFramework, "*", "cpus:0.5");
    busy.returningOffers.set("returning", {});
    const used = new Map([[commandFramework, allocate(res("cpus:4;mem:4096"), "*")]]);
    const query = requestOf(`GET /prospects?framework_id=${groupFramework}&role=new`);
    const { agents } = JSON.parse(textOf(replyOf(query, contextOf(busy, { allocator: cluster(undefined, used) })).body));
    expect(Offer.fromJson(agents[0].offer).resources).toMatchObject([{ name: "cpus", scalar: { value: 1.5 } }]);
  });

  it("rejects a missing framework or role, an invalid page and an unknown framework", () => {
    expect(ask("?role=new").status).toBe(400);
    expect(ask(`?framework_id=${groupFramework}`).status).toBe(400);
    expect(ask(`?framework_id=${groupFramework}&role=new&from=x`).status).toBe(400);
    expect(ask("?framework_id=none&role=new").status).toBe(404);
  });
});
