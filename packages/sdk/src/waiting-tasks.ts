import type { Resources } from "@mesolite/resources";
import type { Offer, Request, TaskInfo } from "@mesolite/wire";
import { placeTasks } from "./place-tasks.ts";
import { type RequestOptions, taskRequest } from "./task-request.ts";
import type { UnplacedTask } from "./task.ts";

/** The master ignores further requests of a framework. */
const maxRequests = 100;

type BatchOptions = RequestOptions & { readonly role: string };

/** A gang, or consecutive tasks with the same resources and options. Each batch is one request. */
interface Batch {
  readonly tasks: UnplacedTask[];
  /** Equal for batches that fit in the same places. Undefined for a gang. */
  readonly shape: string | undefined;
  readonly options: BatchOptions;
  readonly request: Request;
}

/** The offers of one agent for one role, and the tasks that are placed on them. */
export interface Launch {
  readonly offers: [Offer, ...Offer[]];
  readonly tasks: TaskInfo[];
}

interface Pool extends Launch {
  readonly role: string | undefined;
  rest: Resources;
}

export interface QueuePlacement {
  /** Covers every offer. An entry without tasks must be declined. */
  readonly launches: readonly Launch[];
  readonly gangs: readonly (readonly TaskInfo[])[];
}

/** The tasks that wait for an offer, in the order of their submission. This class sends nothing. */
export class WaitingTasks {
  #batches: Batch[] = [];
  #serial = 0;
  readonly #names = new Set<string | undefined>();

  get tasks(): readonly UnplacedTask[] {
    return this.#batches.flatMap(({ tasks }) => tasks);
  }

  get roles(): ReadonlySet<string> {
    return new Set(this.#batches.map(({ options }) => options.role));
  }

  get requests(): readonly Request[] {
    return this.#batches
      .filter(({ request }) => request.resources?.length)
      .slice(0, maxRequests)
      .map(({ request, tasks }) => ({ ...request, count: tasks.length }));
  }

  add(tasks: readonly UnplacedTask[], options: BatchOptions): void {
    if (options.gang) return this.#addBatch([...tasks], undefined, options);
    for (const task of tasks) {
      const shape = JSON.stringify([sizeOf(task), options]);
      const last = this.#batches.at(-1);
      if (last?.shape === shape) last.tasks.push(task);
      else this.#addBatch([task], shape, options);
    }
  }

  /** Removes a task, or its whole gang. @returns the removed tasks */
  remove(taskId: string): readonly UnplacedTask[] {
    for (const { tasks, options } of this.#batches) {
      const index = tasks.findIndex(({ task_id }) => task_id.value === taskId);
      if (index < 0) continue;
      const removed = options.gang ? tasks.splice(0) : tasks.splice(index, 1);
      this.#dropEmptyBatches();
      return removed;
    }
    return [];
  }

  /** Places as many tasks as possible, and removes them from the queue. Later tasks can use what earlier ones cannot. */
  place(offers: readonly Offer[], roles: readonly string[]): QueuePlacement {
    const pools = poolsOf(offers);
    const gangs: (readonly TaskInfo[])[] = [];
    const exhaustedShapes = new Set<string>();
    for (const batch of this.#batches) {
      if (batch.shape !== undefined && exhaustedShapes.has(batch.shape)) continue;
      const placed = placeBatch(batch, pools, roles);
      batch.tasks.splice(0, placed.length);
      if (batch.shape !== undefined && batch.tasks.length > 0) exhaustedShapes.add(batch.shape);
      if (batch.options.gang && placed.length > 0) gangs.push(placed);
    }
    this.#dropEmptyBatches();
    return { launches: pools, gangs };
  }

  #addBatch(tasks: UnplacedTask[], shape: string | undefined, options: BatchOptions): void {
    if (tasks.length === 0) return;
    const request = taskRequest(tasks, options);
    // The master identifies a request by its name, so names must be unique and stable.
    const name = this.#names.has(request.name) ? `${request.name} #${++this.#serial}` : request.name;
    this.#names.add(name);
    this.#batches.push({ tasks, shape, options, request: { ...request, name } });
  }

  #dropEmptyBatches(): void {
    for (const { tasks, request } of this.#batches) if (tasks.length === 0) this.#names.delete(request.name);
    this.#batches = this.#batches.filter(({ tasks }) => tasks.length > 0);
  }
}

function sizeOf({ resources, executor }: UnplacedTask): string {
  return JSON.stringify([resources, executor?.resources]);
}

function poolsOf(offers: readonly Offer[]): readonly Pool[] {
  const pools = new Map<string, Pool>();
  for (const offer of offers) {
    const { resources = [] } = offer;
    const role = (offer.allocation_info ?? resources[0]?.allocation_info)?.role;
    const key = `${offer.agent_id.value} ${role}`;
    const pool = pools.get(key);
    if (pool) {
      pool.offers.push(offer);
      pool.rest = [...pool.rest, ...resources];
    } else pools.set(key, { offers: [offer], tasks: [], role, rest: resources });
  }
  return [...pools.values()];
}

/** Puts the batch's first tasks into the first pools that fit, and returns those tasks. A gang is placed whole or not at all. */
function placeBatch({ tasks, options }: Batch, pools: readonly Pool[], roles: readonly string[]): readonly TaskInfo[] {
  const { role, agentIds, gang, maxPerAgent = Infinity } = options;
  // An offer in a role that the framework did not name is for its team's role, with which the master has replaced `*`.
  const isForRole = (offered = role): boolean => offered === role || (role === "*" && !roles.includes(offered));
  const drafts = pools
    .filter((pool) => isForRole(pool.role) && (agentIds?.includes(pool.offers[0].agent_id.value) ?? true))
    .map((pool) => ({ pool, rest: pool.rest, tasks: [] as TaskInfo[] }));
  /** For each task size, the index of the first draft that may still fit it. */
  const firstFit = new Map<string, number>();
  const placeOne = (task: UnplacedTask): boolean => {
    const size = sizeOf(task);
    for (let index = firstFit.get(size) ?? 0, draft; (draft = drafts[index]); index++) {
      if (draft.tasks.length >= maxPerAgent) continue;
      const placed = placeTasks([{ ...draft.pool.offers[0], resources: draft.rest }], [task]);
      if (!placed.ok) continue;
      draft.rest = placed.value.rest;
      draft.tasks.push(...placed.value.tasks);
      firstFit.set(size, index);
      return true;
    }
    return false;
  };
  if (!tasks.every(placeOne) && gang) return [];
  for (const draft of drafts) {
    draft.pool.rest = draft.rest;
    draft.pool.tasks.push(...draft.tasks);
  }
  return drafts.flatMap((draft) => draft.tasks);
}
