import { hexText, must, toVersion4Uuid } from "@mesolite/base";
import { type AgentBoundMessage, type MasterMessage, messageReceived, probeSender } from "@mesolite/master";
import {
  checkpointedOf,
  convertResources,
  operationConversion,
  parseResources,
  unallocate,
  withCheckpointed,
} from "@mesolite/resources";
import {
  isTerminal,
  type AgentInfo,
  type FrameworkInfo,
  type internal,
  type Offer_Operation,
  type Operation,
  type OperationState,
  type Resource,
  type Task,
  type TaskInfo,
  type TaskState,
} from "@mesolite/wire";
import type { TestEnvironment } from "./test-environment.ts";

type BodyOf<N extends AgentBoundMessage["name"]> = Extract<AgentBoundMessage, { name: N }>["body"];

export const agentCapabilities = [
  "MULTI_ROLE",
  "HIERARCHICAL_ROLE",
  "RESERVATION_REFINEMENT",
  "RESOURCE_PROVIDER",
  "RESIZE_VOLUME",
  "AGENT_OPERATION_FEEDBACK",
  "AGENT_DRAINING",
  "TASK_RESOURCE_LIMITS",
] as const;

/** A scripted agent. Its only automatic behavior is to answer pings while `answersPings` is set. */
export class FakeAgent {
  id: string | undefined;
  answersPings = true;
  probes = 0;
  /** The reservations and volumes that the master told it to checkpoint. */
  checkpointed: readonly Resource[] = [];
  /** The number of operations and checkpoint messages that it has applied. */
  operations = 0;
  /** Operations received individually, until their terminal status is acknowledged. */
  readonly open = new Map<string, Operation>();
  readonly received: AgentBoundMessage[] = [];
  readonly pings: { readonly from: string | undefined; readonly connected: boolean }[] = [];
  /** The tasks launched on it, as it would report them. */
  readonly tasks = new Map<string, { info: TaskInfo; framework: FrameworkInfo; state: TaskState }>();
  readonly world: TestEnvironment;
  readonly pid: string;
  readonly info: AgentInfo;
  #updates = 0;

  constructor(world: TestEnvironment, pid: string, hostname: string, resources: string) {
    this.world = world;
    this.pid = pid;
    const parsed = parseResources(resources);
    this.info = { hostname, port: 5051, resources: must(parsed.ok ? parsed.value : undefined, resources) };
  }

  /** Registers and returns itself. */
  register(change: Partial<internal.RegisterSlaveMessage> = {}): this {
    const body = {
      agent: this.info,
      version: "1.11.0",
      agent_capabilities: agentCapabilities.map((type) => ({ type })),
      checkpointed_resources: this.checkpointed,
      ...change,
    };
    this.sendMessage({ name: "mesos.internal.RegisterSlaveMessage", body });
    return this;
  }

  /** Reregisters with its current tasks. */
  reregister(change: Partial<internal.ReregisterSlaveMessage> = {}): void {
    const body: internal.ReregisterSlaveMessage = {
      agent: { ...this.info, id: { value: this.id ?? "" } },
      version: "1.11.0",
      agent_capabilities: agentCapabilities.map((type) => ({ type })),
      checkpointed_resources: this.checkpointed,
      tasks: this.tasksToReport,
      frameworks: [...new Map([...this.tasks.values()].map(({ framework }) => [framework.id?.value, framework])).values()],
      ...change,
    };
    this.sendMessage({ name: "mesos.internal.ReregisterSlaveMessage", body });
  }

  get tasksToReport(): readonly Task[] {
    return [...this.tasks.values()].map(({ info, framework, state }) => asTask(info, framework, state));
  }

  unregister(): void {
    this.sendMessage({ name: "mesos.internal.UnregisterSlaveMessage", body: { agent_id: { value: this.id ?? "" } } });
  }

  sendMessage(message: MasterMessage): void {
    this.world.step({ kind: "messageReceived", from: this.pid, message });
  }

  disconnect(): void {
    this.world.step({ kind: "linkBroken", pid: this.pid });
  }

  /** Sends an executor's status update and returns its UUID. */
  update(taskId: string, state: TaskState, change: Partial<internal.StatusUpdate> = {}): Uint8Array {
    const task = must(this.tasks.get(taskId), `task ${taskId} on ${this.id}`);
    task.state = state;
    const uuid = toVersion4Uuid(new Uint8Array(16).fill(++this.#updates));
    const status = { task_id: { value: taskId }, state, source: "SOURCE_EXECUTOR" as const, uuid };
    const timestamp = this.world.nowMs / 1000;
    const framework_id = must(task.framework.id, "framework id");
    const agent_id = { value: this.id ?? "" };
    const update = { framework_id, agent_id, status, timestamp, uuid, latest_state: state, ...change };
    this.sendMessage({ name: "mesos.internal.StatusUpdateMessage", body: { update, pid: this.pid } });
    return uuid;
  }

  messages<N extends AgentBoundMessage["name"]>(name: N): BodyOf<N>[] {
    return this.received.filter((message) => message.name === name).map((message) => message.body as BodyOf<N>);
  }

  /** The operation list that a Mesolite agent includes in every registration. */
  get list(): { readonly operations: internal.UpdateSlaveMessage_Operations } {
    return { operations: { operations: [...this.open.values()] } };
  }

  /**
   * Sends or resends the terminal status of the operation with this ID, by default the last one.
   * @returns the status
   */
  endOperation(id?: string, state: OperationState = "OPERATION_FINISHED", message?: string) {
    const operation = must(
      [...this.open.values()].findLast(({ info }) => id === undefined || info.id?.value === id),
      `operation ${id}`,
    );
    const { framework_id, agent_id, info, uuid: operation_uuid, latest_status } = operation;
    const uuid = latest_status.uuid ?? { value: new Uint8Array(16).fill(++this.#updates) };
    const status = { operation_id: info.id, state, message, uuid, agent_id };
    this.open.set(hexText(operation_uuid.value), { ...operation, latest_status: status, statuses: [status] });
    const body = { framework_id, agent_id, status, latest_status: status, operation_uuid };
    this.sendMessage({ name: "mesos.internal.UpdateOperationStatusMessage", body });
    return status;
  }

  /** Throws if the operation does not fit the agent's resources, because the master should not have sent it. */
  apply(operation: Offer_Operation): void {
    this.operations++;
    const conversion = operationConversion(operation);
    const before = withCheckpointed(this.info.resources ?? [], this.checkpointed);
    if (!conversion.ok || !before.ok) throw new Error(`${operation.type} on ${this.id} converts nothing`);
    const { consumed, converted } = conversion.value;
    const after = convertResources(before.value, { consumed: unallocate(consumed), converted: unallocate(converted) });
    if (!after.ok) throw new Error(`${operation.type} on ${this.id}: ${after.error}`);
    this.checkpointed = checkpointedOf(after.value);
  }

  #begin({ operation_info: info, operation_uuid: uuid, framework_id }: internal.ApplyOperationMessage): void {
    const key = hexText(uuid.value);
    if (this.open.has(key)) return;
    this.apply(info);
    const agent_id = { value: this.id ?? "" };
    const latest_status = { operation_id: info.id, state: "OPERATION_PENDING", agent_id } as const;
    this.open.set(key, { framework_id, agent_id, info, latest_status, uuid });
  }

  pong(to = "master"): void {
    this.world.step(messageReceived(this.pid, { name: "mesos.internal.PongSlaveMessage", body: {} }, to));
  }

  receive(message: AgentBoundMessage, from: string | undefined): void {
    if (message.name === "mesos.internal.PingSlaveMessage") {
      if (from === probeSender) this.probes++;
      else this.pings.push({ from, ...message.body });
      if (this.answersPings) this.pong(from);
      return;
    }
    this.received.push(message);
    if (message.name === "mesos.internal.SlaveRegisteredMessage") this.id = message.body.agent_id.value;
    if (message.name === "mesos.internal.CheckpointResourcesMessage") {
      this.checkpointed = message.body.resources ?? [];
      this.operations++;
    }
    if (message.name === "mesos.internal.ApplyOperationMessage") this.#begin(message.body);
    if (message.name === "mesos.internal.AcknowledgeOperationStatusMessage")
      this.open.delete(hexText(message.body.operation_uuid.value));
    if (message.name === "mesos.internal.RunTaskMessage") {
      const { task, framework } = message.body;
      this.tasks.set(task.task_id.value, { info: task, framework, state: "TASK_STAGING" });
    }
    if (message.name === "mesos.internal.ShutdownFrameworkMessage") {
      const ended = message.body.framework_id.value;
      for (const [id, task] of this.tasks) if (task.framework.id?.value === ended) this.tasks.delete(id);
    }
    if (message.name === "mesos.internal.StatusUpdateAcknowledgementMessage") {
      const task = this.tasks.get(message.body.task_id.value);
      if (task && isTerminal(task.state)) this.tasks.delete(message.body.task_id.value);
    }
  }
}

function asTask(info: TaskInfo, framework: FrameworkInfo, state: TaskState): Task {
  return {
    name: info.name,
    task_id: info.task_id,
    framework_id: must(framework.id, "framework id"),
    agent_id: info.agent_id,
    executor_id: info.executor?.executor_id,
    state,
    resources: info.resources,
  };
}
