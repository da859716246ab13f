import { describe, expect, it } from "vitest";
import type { MarathonEvent } from "../src/messages.ts";
import type { AgentState, CheckAgentEffect, DrainFacts } from "../src/model/agent-check.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

const path = "/v2/evacuations/agent-0";
const stateAfter = {
  DEACTIVATE_AGENT: "deactivated",
  REACTIVATE_AGENT: "active",
  DRAIN_AGENT: "draining",
  MARK_AGENT_GONE: "absent",
};

/** Adds the master's operator API for agent-0. */
class DrainCluster extends FakeCluster {
  drainFacts: DrainFacts | undefined = {};
  agentState: AgentState = "active";
  isMissing = false;
  status = 200;
  readonly sent: string[] = [];
  checks: CheckAgentEffect[] = [];

  override start(seed?: number): this {
    const step = this.marathon.step.bind(this.marathon);
    this.checks = [];
    this.marathon.step = (event: MarathonEvent, nowMs: number) => {
      const effects = step(event.kind === "apiRequest" ? { ...event, drainFacts: this.drainFacts } : event, nowMs);
      this.checks.push(...effects.filter((effect) => effect.kind === "checkAgent"));
      return effects;
    };
    return super.start(seed);
  }

  /** Performs the oldest request, and returns its response without delivering it. */
  perform(): MarathonEvent {
    const { agentId, checkId, call } = this.checks.shift()!;
    if (call) this.sent.push(`${call.type}${call.drain_agent?.mark_gone ? " gone" : ""}`);
    if (call && this.status === 200 && this.agentState !== "absent") this.agentState = stateAfter[call.type!];
    const response = call && { type: call.type, status: this.status, text: "no" };
    return { kind: "agentChecked", agentId, checkId, response, agent: { state: this.agentState, isMissing: this.isMissing } };
  }

  run(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      while (this.checks.length > 0) this.dispatch(this.perform());
      this.advance(1_000);
    }
  }

  /** Like `run`, with agents that complete every transfer. */
  copy(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      for (const { id: transferId, operationId } of [...this.transfers.values()])
        this.dispatch({ kind: "transferReported", operationId, transferId, status: { state: "done", doneBytes: 1 } });
      this.run(1);
    }
  }

  get progress() {
    return this.http("GET", "/v2/evacuations").json.evacuations[0];
  }
}

function clusterWith(agentCount: number, ...apps: object[]): DrainCluster {
  const c = new DrainCluster(agents(agentCount)).start();
  for (const app of apps) expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  c.advance(10_000);
  return c;
}

/** The instance has nowhere to go, so the drain waits. */
function blocked(body: object): DrainCluster {
  const c = clusterWith(1, sleepApp("/a", 1));
  c.http("PUT", path, body);
  c.run(2);
  return c;
}

describe("a stored drain", () => {
  it.each([0, 1, 2, 3, 4])("finishes if Marathon fails over before response %i arrives", (lost) => {
    const c = clusterWith(2, sleepApp("/a", 2));
    expect(c.http("PUT", path, { lastStep: "drain" }).json.step).toBe("deactivating");
    for (let i = 0; i < 30 && c.progress; i++) {
      if (c.checks.length === 0) c.advance(5_000);
      if (c.checks[0]?.call?.drain_agent) expect(c.running("/a").map(({ agent }) => agent.id)).toEqual(["agent-1", "agent-1"]);
      const response = c.perform();
      if (i === lost) c.restart();
      else c.dispatch(response);
    }
    expect([c.progress, ...new Set(c.sent)]).toEqual([undefined, "DEACTIVATE_AGENT", "DRAIN_AGENT"]);
  });

  it.each([true, false])("keeps its deadline across a failover, with forceAfterTimeout %s", (forceAfterTimeout) => {
    const c = blocked({ lastStep: "drain", timeoutSeconds: 30, forceAfterTimeout });
    c.run(20);
    c.restart();
    c.run(5);
    expect(c.calls.some(({ kill }) => kill)).toBe(false);
    c.run(8);
    expect([c.calls.some(({ kill }) => kill), c.agentState]).toEqual(
      forceAfterTimeout ? [true, "draining"] : [false, "deactivated"],
    );
  });

  it("uses the master's agents to find the instances that cannot move", () => {
    const c = clusterWith(1, sleepApp("/a", 1));
    c.drainFacts = { otherAgents: [] };
    expect(c.http("PUT", path, { lastStep: "evacuate" }).json.apps[0].method).toBe("noOtherAgent");
    c.run(5);
    expect([c.progress.remaining, c.sent]).toEqual([0, ["DEACTIVATE_AGENT"]]);
  });

  it.each([
    [{ denial: "no" }, 403],
    [{ error: "no master" }, 503],
    [{ lastStep: "drain" }, 400],
    [undefined, 400],
  ])("changes nothing after the permission check %j", (facts, status) => {
    const c = clusterWith(1, sleepApp("/a", 1));
    c.drainFacts = facts;
    expect(c.http("PUT", path, { lastStep: "markGone", force: true }).status).toBe(status);
    expect([c.progress, c.checks, c.running("/a").length]).toEqual([undefined, [], 1]);
  });

  it("leaves the calls to the operator if Marathon may not send them", () => {
    const c = clusterWith(2, sleepApp("/a", 2));
    c.drainFacts = { manualBecause: "it may not" };
    c.http("PUT", path, { lastStep: "drain" });
    c.run(10);
    expect([c.progress.step, c.progress.remaining, c.progress.problem]).toEqual([
      undefined,
      0,
      expect.stringContaining("it may not"),
    ]);
    c.agentState = "drained";
    c.run(2);
    expect([c.progress, c.sent]).toEqual([undefined, []]);
  });

  it("is cancelled in order, although the deactivation is still in flight", () => {
    const c = clusterWith(1, sleepApp("/a", 1));
    c.http("PUT", path, { lastStep: "markGone" });
    c.dispatch(c.perform());
    expect(c.http("DELETE", `${path}?reactivate=true`).status).toBe(202);
    c.dispatch(c.perform());
    c.restart();
    c.run(3);
    expect([c.progress, c.sent, c.running("/a").length]).toEqual([undefined, ["DEACTIVATE_AGENT", "REACTIVATE_AGENT"], 1]);
  });

  it("ends without enforcing its deadline if the agent was reactivated while Marathon was down", () => {
    const c = blocked({ lastStep: "markGone", timeoutSeconds: 10, forceAfterTimeout: true });
    c.advance(20_000);
    c.agentState = "active";
    c.restart();
    c.run(3);
    expect([c.progress, c.sent, c.running("/a").length]).toEqual([undefined, ["DEACTIVATE_AGENT"], 1]);
  });

  it("reports a rejected call, and retries it slowly", () => {
    const c = clusterWith(1);
    c.status = 403;
    c.http("PUT", path, { lastStep: "drain" });
    c.run(20);
    expect([c.progress.problem, c.sent.length]).toEqual(["The master rejected DEACTIVATE_AGENT: no", 1]);
    c.status = 200;
    c.run(15);
    expect([c.progress, c.agentState]).toEqual([undefined, "draining"]);
  });

  it.each(["drain", "markGone"])("with the last step %s, handles an agent that stops responding", (lastStep) => {
    const c = blocked({ lastStep });
    for (c.isMissing of [true, false, true]) c.run(10);
    expect(c.sent).toEqual(["DEACTIVATE_AGENT"]);
    c.run(10);
    expect(c.sent.slice(1)).toEqual(lastStep === "drain" ? [] : ["MARK_AGENT_GONE"]);
  });

  it("ends when the master has removed the agent", () => {
    const c = blocked({ lastStep: "markGone", force: true });
    c.run(5);
    expect([c.progress.step, c.sent]).toEqual(["draining", ["DEACTIVATE_AGENT", "DRAIN_AGENT gone"]]);
    Object.assign(c, { agentState: "absent", status: 400 });
    c.run(2);
    expect(c.progress).toBeUndefined();
  });

  it("moves a volume while the app's other instances are healthy, and then waits for the moved instance", () => {
    const healthChecks = [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }];
    const c = clusterWith(2, resident("/db", 2, { healthChecks }));
    const passOn = (...hosts: string[]): void => {
      c.probe = ({ host }) => ({ kind: "http", status: hosts.includes(host) ? 200 : 503 });
      c.run(8);
    };
    passOn("host-0");
    c.http("PUT", path, { lastStep: "markGone", moveVolumes: true });
    c.copy(10);
    expect(c.progress.volumes).toMatchObject([{ status: "waiting", message: expect.stringContaining("healthy") }]);
    passOn("host-0", "host-1");
    c.restart();
    passOn();
    c.copy(20);
    expect([c.progress.volumes[0].operation.step, c.sent]).toEqual(["starting", ["DEACTIVATE_AGENT"]]);
    passOn("host-1");
    expect([c.running("/db").map(({ agent }) => agent.id), c.sent.at(-1)]).toEqual([["agent-1", "agent-1"], "DRAIN_AGENT gone"]);
  });

  it("cancels its move when it is cancelled", () => {
    const c = clusterWith(2, resident("/db", 2));
    c.http("PUT", path, { lastStep: "drain", moveVolumes: true });
    c.run(8);
    expect(c.transfers.size).toBe(1);
    c.http("DELETE", `${path}?reactivate=true`);
    c.run(2);
    expect([c.transfers.size, c.agentState, c.running("/db").length]).toEqual([0, "active", 2]);
  });

  it.each([{ persistent: { size: 100 } }, { mode: "RW", named: { name: "data" } }])(
    "restarts only the app that a failed move has stopped: %j",
    (volume) => {
      const c = clusterWith(
        1,
        sleepApp("/db", 1, { container: { type: "MESOS", volumes: [{ containerPath: "data", ...volume }] } }),
      );
      c.agents.push(agents(2)[1]!);
      c.afterEach = () => (c.agentState === "active" ? c.away.delete("agent-0") : c.away.add("agent-0"));
      c.http("PUT", path, { lastStep: "markGone", moveVolumes: true });
      c.http("POST", "/v2/apps", sleepApp("/other", 1, { constraints: [["hostname", "IS", "host-0"]] }));
      c.run(8);
      c.copy(1);
      expect(c.running()).toEqual([]);
      c.http("DELETE", `/v2/volume-operations/${c.progress.volumes[0].operation.id}`);
      c.restart();
      c.run(20);
      expect(c.running().map(({ info, agent }) => `${info.name} ${agent.id}`)).toEqual(["db agent-0"]);
      expect(c.sent).toEqual(["DEACTIVATE_AGENT", "REACTIVATE_AGENT", "DEACTIVATE_AGENT"]);
      expect(c.progress).toMatchObject({ step: "evacuating", apps: [{ appId: "/db" }], volumes: [{ status: "failed" }] });
      c.http("PUT", path, { lastStep: "markGone" });
      c.copy(20);
      expect([c.running("/db")[0]?.agent.id, c.sent.at(-1)]).toEqual(["agent-1", "DRAIN_AGENT gone"]);
    },
  );

  it("never abandons a volume that has failed to move, until the operator says so", () => {
    const c = clusterWith(1, resident("/db"));
    c.http("PUT", path, { lastStep: "markGone", moveVolumes: true });
    c.run(70);
    expect([c.progress.volumes[0].status, c.running("/db").length]).toEqual(["failed", 1]);
    c.http("PUT", path, { lastStep: "markGone", force: true });
    c.isMissing = true;
    c.restart();
    c.run(90);
    expect([c.progress.remaining, ...new Set(c.sent)]).toEqual([1, "DEACTIVATE_AGENT"]);
    c.http("PUT", path, { lastStep: "markGone", moveVolumes: false });
    c.run(20);
    expect(c.sent.at(-1)).toBe("MARK_AGENT_GONE");
  });
});

describe("an evacuation that a client of an older release sequences", () => {
  it.each([
    ["active", true],
    ["draining", true],
    ["deactivated", false],
    ["absent", false],
  ] as const)("is read from that release's store, and ends if the agent is %s: %s", (agentState, ends) => {
    const c = clusterWith(1, sleepApp("/a", 1));
    const record = `{"agentId":"agent-0","startedAtMs":${c.nowMs},"force":false,"jobTimeoutMs":60000,"keepResident":false,"whileDeactivated":true,"unmovableApps":[]}`;
    c.store.set("evacuations/agent-0", new TextEncoder().encode(record));
    c.agentState = agentState;
    c.restart();
    c.run(3);
    expect([c.progress === undefined, c.sent]).toEqual([ends, []]);
  });

  it("is not ended by a response that is older than its request", () => {
    const c = clusterWith(1, sleepApp("/a", 1));
    c.http("PUT", path, { whileDeactivated: true });
    const stale = c.perform();
    c.agentState = "deactivated";
    c.http("PUT", path, { whileDeactivated: true });
    c.dispatch(stale);
    c.run(2);
    expect(c.progress.remaining).toBe(1);
  });
});
