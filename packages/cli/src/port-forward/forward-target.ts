import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { machineName } from "@mesolite/client";
import type { RemoteContainer, RemotePorts } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { instanceKey, marathonId, shortId, type Task } from "../cluster/task.ts";
import { accessProblemText, remoteTask } from "../exec/remote-task.ts";
import { presentTasks, type Target, targetOf, withRank } from "../logs/find-tasks.ts";
import { note } from "../logs/note.ts";
import { tasksForName } from "../logs/tasks-for-name.ts";
import { CommandError } from "../report.ts";
import { cleanText } from "../terminal/print.ts";

export interface TargetOptions extends Addresses {
  readonly rank?: number;
}

interface Member {
  readonly task: Task;
  readonly remote: RemoteContainer;
  readonly ports: RemotePorts;
}

/** One task, or the tasks of one instance of a pod. */
type Instance = readonly [Member, ...Member[]];

/** How long a new connection waits for a replacement of the instance, or for its agent to return. */
const waitMs = 30_000;
const retryIntervalMs = 1_000;
/** Each instance on an unreachable agent costs a timeout. */
const maxTriedInstances = 3;

/** The instance to which connections are forwarded. It changes only after a connection has failed. */
export class ForwardTarget {
  readonly #target: Target;
  readonly #options: TargetOptions;
  #instance: Instance;
  #lookup: Promise<string | undefined> | undefined;

  private constructor(target: Target, instance: Instance, options: TargetOptions) {
    this.#target = target;
    this.#instance = instance;
    this.#options = options;
  }

  /** @throws CommandError */
  static async open(name: string, options: TargetOptions): Promise<ForwardTarget> {
    const { tasks: listed, problem, hidden } = await clusterTasks(options);
    const tasks = await tasksForName(listed, name, options);
    const missing = `${name} has no tasks. Run "mesolite ps" to list tasks${hidden === undefined ? "" : `. ${hidden}`}`;
    const named = problem ?? targetOf(tasks, name) ?? missing;
    if (typeof named === "string") throw new CommandError(named);
    // A task stands for its instance, so that forwarding continues after a restart.
    const only = named.kind === "task" ? tasks.find(named.includes) : undefined;
    const followed = only ? { ...named, includes: (task: Task) => instanceKey(task) === instanceKey(only) } : named;
    const target = options.rank === undefined ? followed : withRank(followed, options.rank);
    return new ForwardTarget(target, await chooseInstance(tasks, target, options), options);
  }

  get name(): string {
    return this.#instance[0].task.app;
  }

  get instanceText(): string {
    return `${this.#instance.map(({ task }) => shortId(task)).join(", ")} on ${machineName(this.#instance[0].task.host)}`;
  }

  /** Resolves a port's name, and warns if nothing listens on the port. @throws CommandError */
  portNumber(port: string): number {
    const named = new Map(this.#instance.flatMap(({ ports }) => Object.entries(ports.named)));
    const listening = [...new Set(this.#instance.flatMap(({ ports }) => ports.listening))];
    const number = /^\d+$/.test(port) ? Number(port) : named.get(port);
    const names = named.size === 0 ? "" : `. Its named ports are: ${[...named.keys()].join(", ")}`;
    const others = cleanText(`${names}${listening.length === 0 ? "" : `. It listens on ${listening.slice(0, 10).join(", ")}`}`);
    if (number === undefined) throw new CommandError(`${this.name} has no TCP port named ${port}${others}`);
    if (!listening.includes(number)) note(`${this.name} does not listen on port ${number} yet${others}`);
    return number;
  }

  /** @throws CommandError if the connection cannot be forwarded */
  async forward(port: string, socket: Socket): Promise<void> {
    for (const deadline = Date.now() + waitMs; ;) {
      const instance = this.#instance;
      const failure = await connect(instance, port, socket);
      if (!failure) return;
      const problem = await this.#lookUp();
      const isLate = Date.now() > deadline;
      if (this.#instance !== instance && !isLate) continue;
      if (failure.isFinal && problem === undefined) throw new CommandError(failure.message);
      if (isLate || failure.isDenied) throw new CommandError(problem ?? failure.message);
      await sleep(retryIntervalMs);
    }
  }

  /** Returns why there is no instance. All connections that fail within a second share one request to the master. */
  #lookUp(): Promise<string | undefined> {
    return (this.#lookup ??= this.#chooseAgain()
      .catch(({ message }: Error) => message)
      .finally(() => void setTimeout(() => (this.#lookup = undefined), retryIntervalMs)));
  }

  async #chooseAgain(): Promise<undefined> {
    const { tasks, problem } = await clusterTasks(this.#options);
    if (problem !== undefined) throw new CommandError(problem);
    const found = await chooseInstance(tasks, this.#target, this.#options, this.#instance[0].task);
    const ids = (instance: Instance): string => instance.map(({ task }) => task.container?.value).join();
    if (ids(found) === ids(this.#instance)) return;
    this.#instance = found;
    note(cleanText(`new connections go to ${this.instanceText}`));
  }
}

interface Failure {
  readonly message: string;
  /** Whether the container is still there, so that waiting for a replacement is pointless. */
  readonly isFinal: boolean;
  readonly isDenied: boolean;
}

/** Tries each task, because in a pod on the host's network, only the task that owns the port can connect to it. */
async function connect(instance: Instance, port: string, socket: Socket): Promise<Failure | undefined> {
  const hasPort = ({ ports }: Member): number =>
    Number(Object.hasOwn(ports.named, port) || ports.listening.includes(Number(port)));
  let failure: Failure | undefined;
  for (const { task, remote } of instance.toSorted((a, b) => hasPort(b) - hasPort(a))) {
    const outcome = await remote.forward(port, socket);
    if (outcome.ok) return undefined;
    const status = outcome.error.kind === "refused" ? outcome.error.status : 503;
    const message = accessProblemText(task, `forward to ${task.app}`, outcome.error);
    failure ??= { message, isFinal: status !== 410 && status !== 503, isDenied: status === 401 || status === 403 };
  }
  return failure;
}

/** Prefers the current instance, then a healthy one, then the lowest rank. @throws CommandError */
async function chooseInstance(tasks: readonly Task[], target: Target, options: Addresses, current?: Task): Promise<Instance> {
  const instanceOf = ({ id }: Task): string => marathonId(id)?.instance ?? id;
  const order = (task: Task): number =>
    current && instanceOf(task) === instanceOf(current)
      ? -1
      : ["healthy", "unknown", "unhealthy"].indexOf(task.health ?? "healthy");
  const present = presentTasks(tasks, target);
  const running = present
    .filter(({ state }) => state === "running")
    .toSorted((a, b) => order(a) - order(b) || (a.rank ?? 0) - (b.rank ?? 0) || a.id.localeCompare(b.id));
  let problem: string | undefined;
  for (const instance of [...new Set(running.map(instanceOf))].slice(0, maxTriedInstances)) {
    const members: Member[] = [];
    for (const task of running.filter((one) => instanceOf(one) === instance)) {
      const remote = remoteTask(task, options);
      const ports = await remote.ports();
      if (ports.ok) members.push({ task, remote, ports: ports.value });
      else problem ??= accessProblemText(task, `forward to ${task.app}`, ports.error);
      // A busy or recovering agent still runs the instance.
      if (!ports.ok && ports.error.kind === "refused" && ports.error.status === 503 && order(task) < 0)
        throw new CommandError(problem ?? "");
    }
    const [first, ...rest] = members;
    if (first) return [first, ...rest];
  }
  const state = present[0] ? `is not running: its state is ${present[0].state}` : "has no running tasks";
  throw new CommandError(problem ?? `${target.name} ${state}`);
}
