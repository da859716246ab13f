import type { AgentInfo_Capability_Type } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { agentId, commandTask, framework, free, masterPid, World } from "../../test/world.ts";
import { agentInboundNames } from "../state/message.ts";
import { agentCapabilities } from "./registration.ts";

/** The messages that a master sends to agents with each capability. */
const messagesOf: Readonly<Record<AgentInfo_Capability_Type, readonly string[]>> = {
  UNKNOWN: [],
  MULTI_ROLE: [],
  HIERARCHICAL_ROLE: [],
  RESERVATION_REFINEMENT: [],
  RESOURCE_PROVIDER: ["ApplyOperationMessage", "ReconcileOperationsMessage"],
  RESIZE_VOLUME: ["ApplyOperationMessage"],
  AGENT_OPERATION_FEEDBACK: ["ApplyOperationMessage", "AcknowledgeOperationStatusMessage"],
  AGENT_DRAINING: ["DrainSlaveMessage"],
  TASK_RESOURCE_LIMITS: [],
};

it("advertises a capability only if it handles the corresponding messages", () => {
  const dropped = agentCapabilities.filter(({ type }) =>
    messagesOf[type].some((name) => !agentInboundNames.some((known) => known === `mesos.internal.${name}`)),
  );
  expect(dropped).toEqual([]);
  expect(agentCapabilities.length).toBeGreaterThan(0);
});

describe("registration", () => {
  it("waits a random delay, links to the master and registers with its agent info", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    const wait = world.timers.get("registration")?.atMs ?? 0;
    expect(wait).toBeGreaterThanOrEqual(world.nowMs);
    expect(wait).toBeLessThanOrEqual(world.nowMs + 1_000);
    expect(world.of("send")).toEqual([]);
    world.advance(1_000);
    expect(world.of("link")[0]).toEqual({ kind: "link", to: masterPid });
    expect(world.sent("RegisterSlaveMessage")[0]).toMatchObject({
      agent: {
        hostname: "host",
        checkpoint: true,
        resources: [
          { ...free("cpus", 4), role: "*" },
          { ...free("mem", 4096), role: "*" },
        ],
      },
      version: "1.12.0",
      agent_capabilities: agentCapabilities,
    });
    expect(world.sent("RegisterSlaveMessage")[0]?.resource_version_uuid?.value).toHaveLength(16);
  });

  it("links to the master again on confirmation if the previous link broke", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    world.feed({ kind: "linkBroken", pid: masterPid });
    const before = world.of("link").length;
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: agentId } } });
    expect(world.of("link").slice(before)).toEqual([{ kind: "link", to: masterPid }]);
  });

  it("uses a new resource version for every attempt, which invalidates earlier launches", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    for (let i = 0; i < 3; i++) world.advance(world.timers.get("registration")!.atMs - world.nowMs);
    const versions = world.sent("RegisterSlaveMessage").map((message) => String(message.resource_version_uuid?.value));
    expect(versions).toHaveLength(3);
    expect(new Set(versions).size).toBe(3);
  });

  it("retries with a backoff of up to a minute and logs once a minute", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    const at: number[] = [];
    for (let i = 0; i < 40; i++) {
      const before = world.sent("RegisterSlaveMessage").length;
      world.advance(world.timers.get("registration")!.atMs - world.nowMs);
      if (world.sent("RegisterSlaveMessage").length > before) at.push(world.nowMs);
    }
    const pauses = at.slice(1).map((ms, i) => ms - (at[i] ?? 0));
    expect(Math.max(...pauses)).toBeLessThanOrEqual(60_000);
    expect(Math.min(...pauses.slice(6))).toBeGreaterThanOrEqual(30_000);
    const complaints = world.of("log").filter((effect) => effect.message.includes("has not confirmed"));
    expect(complaints.length).toBeGreaterThan(1);
    expect(complaints.length).toBeLessThanOrEqual((world.nowMs - (at[0] ?? 0)) / 60_000 + 1);
  });

  it("repeats detection once a minute while the master is unresponsive, and resets the backoff only on a change", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    for (let i = 0; i < 40; i++) {
      const { length } = world.of("detectMaster");
      const before = world.agent.state.registrationAttempt;
      world.advance(world.timers.get("registration")!.atMs - world.nowMs);
      if (world.of("detectMaster").length === length) continue;
      world.feed({ kind: "masterDetected", pid: masterPid });
      expect(world.agent.state.registrationAttempt).toBe(before + 1);
    }
    const detections = world.of("detectMaster").length;
    expect(detections).toBeGreaterThan(1);
    expect(detections).toBe(world.of("log").filter((effect) => effect.message.includes("has not confirmed")).length);
    // A re-election of the same master counts as a change, because it may have forgotten this agent.
    world.feed({ kind: "masterDetected", pid: masterPid });
    expect(world.agent.state.registrationAttempt).toBe(0);
    world.feed({ kind: "masterDetected", pid: "master@10.0.0.9:5050" });
    world.advance(1_000);
    expect(world.of("send").at(-1)?.to).toBe("master@10.0.0.9:5050");
  });

  it("reregisters within a second when the master returns after a long outage", () => {
    const world = new World().up();
    world.feed({ kind: "linkBroken", pid: masterPid });
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(300_000);
    const wasRedetecting = world.agent.state.isRedetecting;
    const before = world.sent("ReregisterSlaveMessage").length;
    world.feed({ kind: "masterDetected", pid: masterPid, isBack: true });
    world.advance(1_000);
    expect(wasRedetecting).toBe(true);
    expect(world.sent("ReregisterSlaveMessage")).toHaveLength(before + 1);
  });

  it("does not reregister with a returning master that has already confirmed it", () => {
    const world = new World().up();
    world.feed({ kind: "masterDetected", pid: masterPid, isBack: true });
    expect(world.agent.state.phase).toBe("running");
  });

  it("logs a new master with the Mesos wording that scripts match on", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    expect(world.of("log").map(({ message }) => message)).toContain(`New master detected at ${masterPid}`);
  });

  it("does not warn during the initial detection, but logs the loss of a master", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected" });
    expect(world.of("log").filter(({ level }) => level !== "info")).toEqual([]);
    world.register();
    world.feed({ kind: "masterDetected" });
    expect(world.of("log").at(-1)?.message).toContain("No leading master");
  });

  it("persists its assigned ID and sends its resource version", () => {
    const world = new World().up();
    expect(world.store.has("agent/info")).toBe(true);
    expect(world.sent("UpdateSlaveMessage")).toHaveLength(1);
    world.crash().up();
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    expect(world.sent("ReregisterSlaveMessage")[0]?.agent.id?.value).toBe(agentId);
  });

  it("resends its resource version on a duplicate confirmation, because the master may have processed an older registration last", () => {
    const world = new World().up();
    const versions = (): readonly string[] =>
      world.sent("UpdateSlaveMessage").map((message) => String(message.resource_version_uuid?.value));
    const [version] = versions();
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } });
    expect(versions()).toEqual([version, version]);
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: agentId } } });
    expect(versions()).toEqual([version, version, version]);
    expect(world.sent("ReregisterSlaveMessage")).toEqual([]);
  });

  it("ignores confirmations that are not from the leading master", () => {
    const world = new World().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: "x" } } }, "master@10.9.9.9:5050");
    expect(world.agent.state.phase).toBe("registering");
  });

  it("exits when the master confirms a different agent ID", () => {
    const world = new World().up().crash();
    world.start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: "other" } } });
    expect(world.of("exit")[0]).toMatchObject({ code: 1 });
  });

  it("keeps its ID after a late response to an attempt from before it had one", () => {
    const world = new World().up().crash();
    world.start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: "other" } } });
    expect(world.of("exit")).toEqual([]);
    expect(world.agent.state.phase).toBe("registering");
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } });
    expect(world.agent.state.phase).toBe("running");
    // Even while the agent is registered, the master may now associate its address with another ID, so the agent reregisters.
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: "other" } } });
    world.effects = [];
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage")[0]?.agent.id?.value).toBe(agentId);
  });

  it("follows the leader", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.feed({ kind: "masterDetected", pid: undefined });
    expect(world.of("unlink")).toEqual([{ kind: "unlink", to: masterPid }]);
    const sent = world.of("send").length;
    world.advance(120_000);
    expect(world.of("send")).toHaveLength(sent);
    world.feed({ kind: "masterDetected", pid: "master@10.0.0.9:5050" });
    world.advance(1_000);
    const to = world.of("send").at(-1);
    expect(to).toMatchObject({
      to: "master@10.0.0.9:5050",
      message: { name: "mesos.internal.ReregisterSlaveMessage", body: { tasks: [{ state: "TASK_RUNNING" }] } },
    });
    world.master(
      { name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } },
      "master@10.0.0.9:5050",
    );
    expect(world.of("send").at(-1)).toMatchObject({
      to: "master@10.0.0.9:5050",
      message: { name: "mesos.internal.StatusUpdateMessage" },
    });
  });

  it("includes terminated tasks with unacknowledged updates when it reregisters", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.containerExited("t", { kind: "exited", code: 0 });
    world.feed({ kind: "linkBroken", pid: masterPid });
    expect(world.of("detectMaster")).toHaveLength(1);
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage")[0]?.tasks).toMatchObject([
      { state: "TASK_FINISHED", status_update_state: "TASK_STARTING" },
    ]);
  });

  it("lists frameworks that have only pending updates, so that the master can report which are gone", () => {
    const world = new World().up();
    const refused = { ...commandTask("t"), executor: { executor_id: { value: "x" } } };
    world.run(refused);
    expect(world.agent.state.streams.size).toBe(1);
    for (const again of [() => world.feed({ kind: "linkBroken", pid: masterPid }), () => void world.crash().start().recover()]) {
      again();
      world.effects = [];
      world.feed({ kind: "masterDetected", pid: masterPid });
      world.advance(1_000);
      expect(world.sent("ReregisterSlaveMessage")[0]?.frameworks).toMatchObject([{ id: { value: "f-1" } }]);
    }
    const body = { agent_id: { value: agentId } };
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body });
    world.master({ name: "mesos.internal.ShutdownFrameworkMessage", body: { framework_id: { value: "f-1" } } });
    expect(world.agent.state.streams.size).toBe(0);
    expect([...world.store.keys()].filter((key) => key.startsWith("updates/"))).toEqual([]);
  });

  it("sends a new master the terminal status of everything it reported, even if a previous master shut it down", () => {
    const world = new World().up();
    const executor = { executor_id: { value: "e" }, command: { value: "./run" } };
    world.run(commandTask("t"));
    world.run({ ...commandTask("hosted"), command: undefined, executor });
    for (const id of ["t", "e"]) world.containerStarted(id);
    world.ackAll("t");
    world.feed({ kind: "linkBroken", pid: masterPid });
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.master({ name: "mesos.internal.ShutdownFrameworkMessage", body: { framework_id: { value: "f-1" } } });
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage").at(-1)?.executor_infos).toHaveLength(1);
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } });
    for (const id of ["t", "e"]) world.containerExited(id, { kind: "signaled", signal: 15 });
    expect(world.last("t").state).toBe("TASK_KILLED");
    expect(world.sent("ExitedExecutorMessage")).toHaveLength(1);
  });

  it("reregisters again if the connection broke after reregistration, because an executor exit may have been lost", () => {
    const world = new World().up();
    const executor = { executor_id: { value: "e" }, command: { value: "./run" } };
    world.run({ ...commandTask("hosted"), command: undefined, executor });
    world.containerStarted("e");
    world.feed({ kind: "linkBroken", pid: masterPid });
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage").at(-1)?.executor_infos).toHaveLength(1);
    world.feed({ kind: "linkBroken", pid: masterPid });
    world.containerExited("e", { kind: "signaled", signal: 15 });
    const answer = { name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } } as const;
    world.master(answer);
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage").at(-1)?.executor_infos).toEqual([]);
    world.master(answer);
    expect(world.agent.state.phase).toBe("running");
  });

  it("after a restart, reports the pending status of each task, or else its latest", () => {
    const world = new World().up();
    for (const id of ["acknowledged", "waiting"]) {
      world.run(commandTask(id));
      world.containerStarted(id);
    }
    world.ackAll("acknowledged");
    world.crash().up();
    expect(world.sent("ReregisterSlaveMessage")[0]?.tasks).toMatchObject([
      { state: "TASK_RUNNING", status_update_state: "TASK_RUNNING" },
      { state: "TASK_RUNNING", status_update_state: "TASK_STARTING" },
    ]);
  });

  it("sends updates for unknown tasks that the master expects on this agent", () => {
    const world = new World().up().crash();
    world.start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    const statuses = [{ task_id: { value: "lost" }, executor_id: { value: "e" }, state: "TASK_STAGING" as const }];
    const reconciliations = [{ framework_id: { value: "f-1" }, statuses, framework }];
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId }, reconciliations } });
    expect(world.last("lost")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_RECONCILIATION", source: "SOURCE_AGENT" });
    expect(world.sent("ExitedExecutorMessage")).toMatchObject([{ framework_id: { value: "f-1" }, executor_id: { value: "e" } }]);
    world.ackAll("lost");
    // The delayed launch arrives now. A task that was reported as lost must not start.
    const uuid = world.sent("ReregisterSlaveMessage")[0]?.resource_version_uuid ?? { value: new Uint8Array() };
    const body = { framework, task: commandTask("lost"), resource_version_uuids: [{ uuid }] };
    world.master({ name: "mesos.internal.RunTaskMessage", body });
    expect(world.of("launchContainer")).toEqual([]);
    expect(world.sent("UpdateSlaveMessage").at(-1)?.resource_version_uuid).not.toEqual(uuid);
  });
});

describe("a framework's scheduler", () => {
  it.each([
    ["", undefined],
    ["@0.0.0.0:0", undefined],
    ["scheduler-1@10.0.0.3:4", "scheduler-1@10.0.0.3:4"],
  ])("with the PID %j", (pid, known) => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.master({ name: "mesos.internal.UpdateFrameworkMessage", body: { framework_id: { value: "f-1" }, pid } });
    expect(world.agent.state.frameworks.get("f-1")?.pid).toBe(known);
    world.crash().up();
    expect(world.agent.state.frameworks.get("f-1")?.pid).toBe(known);
  });
});

describe("pings", () => {
  const ping = (connected: boolean) => ({ name: "mesos.internal.PingSlaveMessage", body: { connected } }) as const;

  it("are answered with a pong to their sender", () => {
    const world = new World().up();
    world.master(ping(true), "slave-observer(3)@10.0.0.1:5050");
    expect(world.of("send").at(-1)).toEqual({
      kind: "send",
      to: "slave-observer(3)@10.0.0.1:5050",
      message: { name: "mesos.internal.PongSlaveMessage", body: {} },
    });
    world.master(ping(true), "slave-observer(3)@6.6.6.6:5050");
    expect(world.sent("PongSlaveMessage")).toHaveLength(1);
  });

  it("trigger reregistration if they report a lost connection", () => {
    const world = new World().up();
    world.master(ping(false), "slave-observer(3)@10.0.0.1:5050");
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage")).toHaveLength(1);
  });

  it("force a new reregistration, even if the response to an earlier one arrives", () => {
    const world = new World().up();
    const answer = { name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: "m-S0" } } } as const;
    world.master(ping(false), "slave-observer(3)@10.0.0.1:5050");
    world.master(answer); // The agent has missed any launches that the master sent since that reregistration.
    expect(world.agent.state.phase).toBe("registering");
    world.advance(1_000);
    expect(world.sent("ReregisterSlaveMessage")).toHaveLength(1);
    world.master(answer);
    expect(world.agent.state.phase).toBe("running");
  });

  it("time out after 75 s", () => {
    const world = new World().up();
    world.advance(74_000);
    world.master(ping(true), "slave-observer(3)@10.0.0.1:5050");
    world.advance(74_999);
    expect(world.of("detectMaster")).toEqual([]);
    world.advance(1);
    expect(world.of("detectMaster")).toHaveLength(1);
    expect(world.agent.state.phase).toBe("disconnected");
  });
});

describe("a shutdown by the master", () => {
  it("kills all tasks, deletes the agent ID and exits", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.master({ name: "mesos.internal.ShutdownMessage", body: { message: "unwanted" } });
    expect(world.store.has("agent/info")).toBe(false);
    expect(world.of("killContainer")).toHaveLength(1);
    world.run(commandTask("u"));
    expect(world.of("launchContainer")).toHaveLength(1);
    expect(world.of("exit")).toEqual([]);
    world.containerExited("t", { kind: "signaled", signal: 15 });
    expect(world.of("exit")).toMatchObject([{ code: 0 }]);
  });

  it("survives a crash, so that the next agent does not report a task that was being killed", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.kill("t");
    world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
    world.crash().up();
    world.containerExited("t", { kind: "signaled", signal: 9 });
    expect(world.updates("t")).toEqual([]);
    expect(world.agent.state.streams.size).toBe(0);
  });

  it("exits even if containers do not terminate", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
    world.advance(60_000);
    expect(world.of("exit")).toMatchObject([{ code: 1 }]);
  });

  it("waits for a container with a long grace period", () => {
    const world = new World().up();
    world.run(commandTask("t", { kill_policy: { grace_period: { nanoseconds: 600e9 } } }));
    world.containerStarted("t");
    world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
    world.advance(600_000);
    expect(world.of("killContainer").map(({ signal }) => signal)).toEqual(["SIGTERM", "SIGKILL"]);
    expect(world.of("exit")).toEqual([]);
    world.advance(60_000);
    expect(world.of("exit")).toMatchObject([{ code: 1 }]);
  });
});

describe("an agent that is asked to unregister", () => {
  it("notifies the master, kills all tasks, deletes the agent ID and exits", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    world.containerStarted("t");
    world.feed({ kind: "unregisterRequested" });
    expect(world.sent("UnregisterSlaveMessage")).toEqual([{ agent_id: { value: agentId } }]);
    world.feed({ kind: "unregisterRequested" });
    expect(world.sent("UnregisterSlaveMessage")).toHaveLength(1);
    expect(world.of("exit")).toEqual([]);
    world.containerExited("t", { kind: "signaled", signal: 15 });
    expect(world.of("exit")).toMatchObject([{ code: 0 }]);
    expect(world.store.has("agent/info")).toBe(false);
  });

  it("exits even without a master", () => {
    const world = new World().start().recover();
    world.feed({ kind: "unregisterRequested" });
    expect(world.sent("UnregisterSlaveMessage")).toEqual([]);
    expect(world.of("exit")).toMatchObject([{ code: 0 }]);
  });
});
