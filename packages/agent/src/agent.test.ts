import { describe, expect, it } from "vitest";
import { agentId, commandTask, config, framework, masterPid, World } from "../test/world.ts";
import { Agent } from "./agent.ts";
import type { AgentEffect } from "./state/effect.ts";
import type { AgentEvent } from "./state/event.ts";
import { type AgentInbound, agentInboundNames } from "./state/message.ts";
import type { AgentPhase } from "./state/agent-state.ts";

/** One world for each agent phase. Where the phase allows tasks, the world has a task in every task phase. */
const worlds: { readonly [P in AgentPhase | "exiting"]: () => World } = {
  recovering: () => busy().crash().start(),
  disconnected: () => new World().start().recover(),
  registering: () => {
    const world = busy();
    world.feed({ kind: "masterDetected", pid: masterPid });
    return world;
  },
  running: busy,
  cleaning: () => {
    const world = busy().crash();
    world.overrides = { config: { ...config, recover: "cleanup" } };
    return world.start().recover();
  },
  terminating: () => {
    const world = busy();
    world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
    return world;
  },
  exiting: () => {
    const world = busy().crash();
    world.overrides = { agentInfo: { hostname: "other" } };
    return world.start();
  },
};

function busy(): World {
  const world = new World().up();
  for (const id of ["launching", "running", "killed", "ended"])
    world.run(commandTask(id, { health_check: { type: "TCP", tcp: { port: 1 } } }));
  for (const id of ["running", "killed", "ended"]) world.containerStarted(id);
  world.kill("killed");
  world.containerExited("ended", { kind: "exited", code: 0 });
  const custom = { executor_id: { value: "custom" }, command: { value: "./executor" } };
  world.run({ ...commandTask("hosted"), command: undefined, executor: custom });
  world.containerStarted("custom");
  const executor = { executor_id: { value: "default" }, type: "DEFAULT" } as const;
  const task_group = { tasks: [commandTask("member"), commandTask("member2")] };
  world.master({ name: "mesos.internal.RunTaskGroupMessage", body: { framework, executor, task_group } });
  world.containerStarted("default");
  world.containerStarted("member");
  return world;
}

const ids = {
  agent_id: { value: agentId },
  framework_id: { value: "f-1" },
  task_id: { value: "running" },
  executor_id: { value: "running" },
};

const bodies: { readonly [M in AgentInbound as M["name"]]: M["body"] } = {
  "mesos.internal.SlaveRegisteredMessage": { agent_id: ids.agent_id },
  "mesos.internal.SlaveReregisteredMessage": { agent_id: ids.agent_id },
  "mesos.internal.PingSlaveMessage": { connected: true },
  "mesos.internal.ShutdownMessage": { message: "go" },
  "mesos.internal.DrainSlaveMessage": { config: { mark_gone: true } },
  "mesos.internal.RunTaskMessage": { framework, task: commandTask("new") },
  "mesos.internal.RunTaskGroupMessage": {
    framework,
    executor: { executor_id: { value: "group" }, type: "DEFAULT" },
    task_group: { tasks: [commandTask("another")] },
  },
  "mesos.internal.KillTaskMessage": ids,
  "mesos.internal.StatusUpdateAcknowledgementMessage": { ...ids, uuid: new Uint8Array(16) },
  "mesos.internal.UpdateFrameworkMessage": {
    framework_id: ids.framework_id,
    pid: "scheduler@1.2.3.4:5",
    framework_info: framework,
  },
  "mesos.internal.ShutdownFrameworkMessage": { framework_id: ids.framework_id },
  "mesos.internal.ShutdownExecutorMessage": ids,
  "mesos.internal.FrameworkToExecutorMessage": { ...ids, data: new Uint8Array(1) },
  "mesos.internal.CheckpointResourcesMessage": {},
  "mesos.internal.ApplyOperationMessage": {
    operation_info: { type: "RESERVE", reserve: {} },
    operation_uuid: { value: new Uint8Array(16) },
    resource_version_uuid: { uuid: { value: new Uint8Array(16) } },
  },
  "mesos.internal.AcknowledgeOperationStatusMessage": {
    status_uuid: { value: new Uint8Array(16) },
    operation_uuid: { value: new Uint8Array(16) },
  },
  "mesos.internal.ReconcileOperationsMessage": { operations: [{ operation_uuid: { value: new Uint8Array(16) } }] },
  "mesos.internal.AuthenticationErrorMessage": { error: "not authenticated" },
  "mesos.internal.RegisterExecutorMessage": ids,
  "mesos.internal.ReregisterExecutorMessage": ids,
  "mesos.internal.StatusUpdateMessage": {
    update: { ...ids, timestamp: 1, uuid: new Uint8Array(16), status: { task_id: { value: "t" }, state: "TASK_RUNNING" } },
  },
  "mesos.internal.ExecutorToFrameworkMessage": { ...ids, data: new Uint8Array(1) },
};

/** Returns every kind of event, for a container in each phase and for an unknown container. */
function everyEvent(world: World): readonly AgentEvent[] {
  const containers = [...[...world.boxes.values()].map((box) => box.spec.containerId), "unknown"];
  const about = containers.flatMap((containerId): AgentEvent[] => [
    { kind: "containerStarted", containerId },
    { kind: "containerLaunchFailed", containerId, message: "no" },
    { kind: "containerExited", containerId, exit: { kind: "unknown" } },
    { kind: "checkFinished", checkId: `${containerId}/health/x`, result: { kind: "failed", message: "no" } },
    { kind: "killGraceExpired", containerId },
    { kind: "completionTimeReached", containerId },
    { kind: "executorSilent", containerId },
    { kind: "checkDue", containerId, check: "health" },
    { kind: "checkDue", containerId, check: "general" },
  ]);
  const messages = Object.entries(bodies).flatMap(([name, body]): AgentEvent[] =>
    [masterPid, "master@6.6.6.6:6"].map((from) => ({ kind: "messageReceived", from, message: { name, body } as AgentInbound })),
  );
  return [
    ...about,
    ...messages,
    { kind: "masterDetected", pid: masterPid },
    { kind: "masterDetected" },
    { kind: "linkBroken", pid: masterPid },
    ...(["completed", "refused", "failed"] as const).map((outcome): AgentEvent => ({
      kind: "authenticationEnded",
      number: 1,
      outcome,
    })),
    ...["custom", "default", "nobody"].flatMap((executorId): AgentEvent[] => {
      const whose = { frameworkId: "f-1", executorId };
      const status = { task_id: { value: "hosted" }, state: "TASK_RUNNING", uuid: new Uint8Array(16) } as const;
      const known = { unacknowledgedTasks: [], unacknowledgedUpdates: [status] };
      return [
        { kind: "executorSubscribed", ...whose, connection: { kind: "stream", streamId: "s" }, ...known },
        { kind: "executorUpdated", ...whose, status },
        { kind: "executorSpoke", ...whose, data: new Uint8Array(1) },
      ];
    }),
    { kind: "executorDisconnected", streamId: "s" },
    { kind: "containersRecovered", containers: [] },
    { kind: "diskUsage", fraction: 1 },
    { kind: "pathRemoved", path: "/nowhere" },
    { kind: "volumesArranged", done: ["nothing"], problems: ["no space left"] },
    { kind: "registrationDue", attempt: 0 },
    { kind: "pingTimedOut" },
    { kind: "updateRetryDue", frameworkId: "f-1", taskId: "ended" },
    { kind: "operationRetryDue", key: "00" },
    { kind: "diskWatchDue" },
    { kind: "usageDue" },
    { kind: "usageMeasured", samples: [], load: { fiveMinutes: 0, fifteenMinutes: 0 } },
    { kind: "agentDirectoriesFound", directories: [{ path: "/var/lib/agent/slaves/former", modifiedAtMs: 0 }] },
    { kind: "unregisterRequested" },
    { kind: "machineStopping" },
    { kind: "machineShutdownDue" },
    { kind: "shutdownGraceExpired" },
  ];
}

/** As in Apache Mesos, an unknown executor is shut down, because it tries to register only once. */
function isExecutorShutdown({ message }: Extract<AgentEffect, { kind: "send" }>): boolean {
  return message.name === "mesos.internal.ShutdownExecutorMessage";
}

describe("every event in every agent phase", () => {
  it.each(Object.entries(worlds))("%s", (phase, make) => {
    const count = everyEvent(make()).length;
    for (let i = 0; i < count; i++) {
      const world = make();
      if (phase !== "exiting") expect(world.agent.state.phase).toBe(phase);
      const event = everyEvent(world)[i] as AgentEvent;
      const effects = world.feed(event);
      const persists = effects.flatMap((effect, at) => (effect.kind === "persist" ? [at] : []));
      expect(persists, `one write, and first: ${JSON.stringify(event)}`).toEqual(persists.length === 0 ? [] : [0]);
      if (phase === "exiting") expect(effects).toEqual([]);
      if (phase === "recovering" && event.kind !== "containersRecovered") {
        expect(
          effects.filter(
            (effect) => (effect.kind === "send" && !isExecutorShutdown(effect)) || effect.kind === "launchContainer",
          ),
          JSON.stringify(event),
        ).toEqual([]);
      }
      // After any event, the next process must be able to read the store without losing anything.
      if (phase !== "exiting") expect(readable(world), JSON.stringify(event)).toBe(true);
    }
  });

  it("has a sample body for every inbound message", () => {
    expect(Object.keys(bodies)).toEqual([...agentInboundNames]);
  });

  it("requires exactly one started event, before any other", () => {
    expect(() => new Agent().step({ kind: "pingTimedOut" }, 0)).toThrow("'started'");
    const world = new World().start();
    expect(() => world.start()).toThrow("started more than once");
  });
});

/** Whether the store holds the same non-terminated containers as the in-memory state. */
function readable(world: World): boolean {
  const open = [...world.agent.state.containers.values()].filter((owner) => owner.phase !== "ended");
  world.overrides = {};
  world.crash().start();
  const recovered = world.of("recoverContainers")[0]?.containers.map((spec) => spec.containerId) ?? [];
  return JSON.stringify(recovered.toSorted()) === JSON.stringify(open.map((executor) => executor.containerId).toSorted());
}
