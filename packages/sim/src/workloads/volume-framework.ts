import type { Random } from "@mesolite/base";
import { isPersistentVolume } from "@mesolite/resources";
import {
  isOperationOver,
  type Offer,
  type Offer_Operation,
  type OperationStatus,
  type Resource,
  type scheduler,
} from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SchedulerClient, SchedulerService } from "../platform/scheduler-streams.ts";
import { Violation } from "../violation.ts";

const role = "keeper";
const diskMiB = 64;

/**
 * A stateful framework. It reserves disk, creates volumes with unique IDs, runs tasks on them, and releases them. It has its own
 * random number generator, so that seeds without this framework are unaffected by it.
 */
export class VolumeFramework implements SchedulerClient {
  readonly name = role;
  frameworkId: string | undefined;
  /** The IDs of all volumes for which the framework has ever sent a DESTROY operation. */
  readonly unwanted = new Set<string>();
  /** The agent of each requested operation that has no terminal status yet, by operation ID. */
  readonly #open = new Map<string, Offer["agent_id"]>();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #streams: SchedulerService;
  #isStopped = false;

  readonly #onStatus: (status: OperationStatus) => void;

  constructor(queue: EventQueue, random: Random, streams: SchedulerService, received: (status: OperationStatus) => void) {
    this.#queue = queue;
    this.#random = random;
    this.#streams = streams;
    this.#onStatus = received;
  }

  start(): void {
    this.#subscribe();
    this.#reconcileLater();
  }

  /**
   * Checks at quiescence that the framework knows the outcome of each of its operations.
   * @param isThere whether an agent with this ID exists. If an agent changed its ID while unreachable, its operations stay
   * unknown forever.
   */
  checkAnswered(isThere: (agentId: string) => boolean): void {
    const [id] = [...this.#open].find(([, agentId]) => isThere(agentId.value)) ?? [];
    if (id !== undefined)
      throw new Violation("operations", `the framework does not know the outcome of operation ${id} at quiescence`);
  }

  #reconcileLater(): void {
    this.#queue.after(60_000, () => {
      const operations = [...this.#open].map(([id, agent_id]) => ({ operation_id: { value: id }, agent_id }));
      if (operations.length > 0) this.#streams.call(this, { type: "RECONCILE_OPERATIONS", reconcile_operations: { operations } });
      this.#reconcileLater();
    });
  }

  #subscribe(): void {
    const capabilities = (["MULTI_ROLE", "RESERVATION_REFINEMENT", "PARTITION_AWARE"] as const).map((type) => ({ type }));
    const id = this.frameworkId === undefined ? {} : { id: { value: this.frameworkId } };
    this.#streams.subscribe(
      this,
      { user: "root", name: role, roles: [role], failover_timeout: 3600, checkpoint: true, capabilities, ...id },
      [],
    );
  }

  /** Makes the framework release all of its reservations and volumes from now on, as they are offered. */
  stop(): void {
    this.#isStopped = true;
  }

  incarnation(): number {
    return 1;
  }

  disconnected(): void {
    this.#queue.after(500 + this.#random.int(1_000), () => this.#subscribe());
  }

  callFailed(): void {
    // Nothing to do: later offers show the outcome of a failed call.
  }

  event({ type, subscribed, offers, update, update_operation_status }: scheduler.Event): void {
    if (type === "SUBSCRIBED") this.frameworkId = subscribed?.framework_id.value;
    if (type === "ERROR") this.frameworkId = undefined;
    for (const offer of offers?.offers ?? []) this.#respondTo(offer);
    const { agent_id, task_id, uuid } = update?.status ?? {};
    if (agent_id && task_id && uuid) this.#streams.call(this, { type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    if (update_operation_status) this.#operationEnded(update_operation_status.status);
  }

  #operationEnded(status: OperationStatus): void {
    this.#onStatus(status);
    const { operation_id, agent_id, uuid, state } = status;
    // OPERATION_UNKNOWN means that the ACCEPT call or the agent was lost.
    if (isOperationOver(state) || state === "OPERATION_UNKNOWN") this.#open.delete(operation_id?.value ?? "");
    if (!operation_id || !agent_id || !uuid) return;
    const acknowledge_operation_status = { operation_id, agent_id, uuid: uuid.value };
    this.#streams.call(this, { type: "ACKNOWLEDGE_OPERATION_STATUS", acknowledge_operation_status });
  }

  #respondTo(offer: Offer): void {
    const own = (offer.resources ?? []).filter(({ reservations }) => reservations?.length);
    const volumes = own.filter(isPersistentVolume);
    const draw = this.#random.int(10);
    const operations =
      this.#isStopped || draw === 0
        ? this.#release(own)
        : draw < 5
          ? this.#use(offer, volumes[0])
          : volumes[0] && draw < 8
            ? this.#resize(volumes[0], offer)
            : [];
    const [offer_ids, filters] = [[offer.id], { refuse_seconds: 5 + this.#random.int(20) }];
    if (operations.length === 0) this.#streams.call(this, { type: "DECLINE", decline: { offer_ids, filters } });
    else {
      const named = operations.map((operation) => this.#named(operation, offer));
      this.#streams.call(this, { type: "ACCEPT", accept: { offer_ids, operations: named, filters } });
    }
  }

  /** Gives most operations an ID, so that the framework receives their status updates. */
  #named(operation: Offer_Operation, { agent_id }: Offer): Offer_Operation {
    if (operation.type === "LAUNCH" || this.#random.chance(0.3)) return operation;
    const id = { value: this.#random.uuid() };
    this.#open.set(id.value, agent_id);
    return { ...operation, id };
  }

  #release(own: readonly Resource[]): readonly Offer_Operation[] {
    if (own.length === 0) return [];
    const volumes = own.filter(isPersistentVolume);
    for (const { disk } of volumes) this.unwanted.add(disk?.persistence?.id ?? "");
    const resources = own.map((one) => ({ ...one, disk: undefined }));
    const unreserve: Offer_Operation = { type: "UNRESERVE", unreserve: { resources } };
    return volumes.length === 0 ? [unreserve] : [{ type: "DESTROY", destroy: { volumes } }, unreserve];
  }

  #resize(volume: Resource, { resources = [] }: Offer): readonly Offer_Operation[] {
    const { disk: _, ...plain } = volume;
    const addition = { ...plain, scalar: { value: 1 + this.#random.int(16) } };
    const size = volume.scalar?.value ?? 0;
    if (this.#random.chance(0.5) && size > addition.scalar.value)
      return [{ type: "SHRINK_VOLUME", shrink_volume: { volume, subtract: addition.scalar } }];
    const hasCapacity = resources.some((one) => one.name === "disk" && !one.reservations && (one.scalar?.value ?? 0) > 16);
    const grow: Offer_Operation = { type: "GROW_VOLUME", grow_volume: { volume, addition } };
    return hasCapacity ? [{ type: "RESERVE", reserve: { resources: [addition] } }, grow] : [];
  }

  /** Launches a task on the existing volume, or on a new one. */
  #use({ agent_id, resources = [] }: Offer, known: Resource | undefined): readonly Offer_Operation[] {
    const has = (name: string, least: number): boolean =>
      resources.some((one) => one.name === name && !one.reservations && (one.scalar?.value ?? 0) >= least);
    if (!has("cpus", 0.1) || !has("mem", 32) || !has("disk", diskMiB)) return [];
    const allocation_info = { role };
    const scalar = (name: string, value: number): Resource => ({ name, type: "SCALAR", scalar: { value }, allocation_info });
    const disk: Resource = { ...scalar("disk", diskMiB), reservations: [{ type: "DYNAMIC", role }] };
    const persistence = { id: this.#random.uuid() };
    const volume = known ?? { ...disk, disk: { persistence, volume: { mode: "RW", container_path: "data" } } };
    const task = {
      name: "keeper",
      task_id: { value: this.#random.uuid() },
      agent_id,
      resources: [scalar("cpus", 0.1), scalar("mem", 32), volume],
      command: { value: `finish ${this.#random.int(30_000)}` },
    };
    const launch: Offer_Operation = { type: "LAUNCH", launch: { task_infos: [task] } };
    if (known) return [launch];
    return [{ type: "RESERVE", reserve: { resources: [disk] } }, { type: "CREATE", create: { volumes: [volume] } }, launch];
  }
}
