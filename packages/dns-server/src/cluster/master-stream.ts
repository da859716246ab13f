import { TimeSlices } from "@mesolite/runtime";
import { AgentInfo, ByteQueue, master, Task } from "@mesolite/wire";
import { clusterAgentOf, clusterFrameworkOf, type ClusterState } from "./cluster-table.ts";
import { type ClusterTask, clusterTaskOf, isLive } from "./cluster-task.ts";

/** For each field number: the fields of a nested message, or a function that receives the whole message. */
interface Fields {
  readonly [fieldNumber: number]: Fields | ((bytes: Uint8Array) => void);
}

/** The limit on one task, agent, framework or later event. It equals the master's limit on the size of a request. */
const maxItemBytes = 64 * 2 ** 20;
const lengthDelimited = 2;
/** A field starts with its tag and its length or value, which are numbers of at most 10 bytes each. */
const maxFieldHeadBytes = 20;

/**
 * Reads the operator API's event stream in protobuf. The first event has the whole cluster, which can be hundreds of megabytes, so
 * it is decoded item by item as it arrives. Every method throws if the stream ends or is malformed.
 */
export class MasterStream {
  readonly #chunks: AsyncIterator<Uint8Array>;
  readonly #queue = new ByteQueue();
  readonly #slices = new TimeSlices();
  #position = 0;

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#chunks = body[Symbol.asyncIterator]();
  }

  /**
   * Reads the SUBSCRIBED event.
   * @param intern is applied to each task as it arrives, so that a new subscription does not double the memory
   */
  async readState(intern = (task: ClusterTask): ClusterTask => task): Promise<ClusterState> {
    const state: ClusterState = { agents: [], recoveredAgentIds: [], frameworks: [], tasks: [] };
    const onTask = (bytes: Uint8Array): void => {
      const task = Task.decode(bytes);
      if (isLive(task.state)) state.tasks.push(intern(clusterTaskOf(task)));
    };
    const onFramework = (bytes: Uint8Array): void =>
      void state.frameworks.push(clusterFrameworkOf(master.Response_GetFrameworks_Framework.decode(bytes)));
    const onAgent = (bytes: Uint8Array): void => {
      const agent = clusterAgentOf(master.Response_GetAgents_Agent.decode(bytes));
      if (agent) state.agents.push(agent);
    };
    const onRecovered = (bytes: Uint8Array): void => void state.recoveredAgentIds.push(AgentInfo.decode(bytes).id?.value ?? "");
    // Event.subscribed.get_state has get_tasks.tasks, get_frameworks.frameworks, and get_agents.agents and .recovered_agents.
    const getState = { 1: { 2: onTask }, 3: { 1: onFramework }, 4: { 1: onAgent, 2: onRecovered } };
    const visited = await this.#walk(await this.#recordLength(), { 2: { 1: getState } });
    if (!visited) throw new Error("the first event is not SUBSCRIBED");
    return state;
  }

  async readEvent(): Promise<master.Event> {
    return master.Event.decode(await this.#take(await this.#recordLength()));
  }

  /** Visits the listed fields of a message and skips the others. Returns whether the message had a listed field. */
  async #walk(length: number, fields: Fields): Promise<boolean> {
    const end = this.#position + length;
    let hasVisited = false;
    while (this.#position < end) {
      while (this.#queue.length < Math.min(maxFieldHeadBytes, end - this.#position)) await this.#receive();
      const tag = this.#varint();
      const size = this.#valueSize(tag % 8);
      if (this.#position + size > end) throw new Error("a field is longer than its message");
      const field = tag % 8 === lengthDelimited ? fields[Math.floor(tag / 8)] : undefined;
      if (field === undefined) await this.#skip(size);
      else if (typeof field === "function") field(await this.#take(size));
      else await this.#walk(size, field);
      hasVisited ||= field !== undefined;
    }
    return hasVisited;
  }

  /** Returns the bytes of the value that remain to be read. */
  #valueSize(wireType: number): number {
    if (wireType === 1) return 8;
    if (wireType === 5) return 4;
    if (wireType !== 0 && wireType !== lengthDelimited) throw new Error(`a field has the unknown wire type ${wireType}`);
    const value = this.#varint();
    return wireType === 0 ? 0 : value;
  }

  #varint(): number {
    let value = 0;
    for (let index = 0; index < 10; index++) {
      const byte = this.#queue.take(1)?.[0];
      if (byte === undefined) throw new Error("a field is longer than its message");
      this.#position++;
      value += (byte & 127) * 128 ** index;
      if (byte < 128) return value;
    }
    throw new Error("a number has more than 10 bytes");
  }

  async #recordLength(): Promise<number> {
    for (;;) {
      const line = this.#queue.takeLine();
      if (line !== undefined && /^\d{1,15}$/.test(line)) return Number(line);
      if (line !== undefined || this.#queue.length > 16) throw new Error("the response is not a RecordIO stream");
      await this.#receive();
    }
  }

  async #take(count: number): Promise<Uint8Array> {
    if (count > maxItemBytes) throw new Error(`an item of ${count} bytes exceeds the limit of ${maxItemBytes}`);
    if (this.#slices.isOver) await this.#slices.next();
    while (this.#queue.length < count) await this.#receive();
    this.#position += count;
    return this.#queue.take(count) as Uint8Array;
  }

  async #skip(count: number): Promise<void> {
    for (let rest = count; rest > 0; rest -= 2 ** 16) await this.#take(Math.min(rest, 2 ** 16));
  }

  async #receive(): Promise<void> {
    const chunk = await this.#chunks.next();
    if (chunk.done) throw new Error("the master closed the event stream");
    this.#queue.push(chunk.value);
  }
}
