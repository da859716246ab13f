import { gangLabel } from "@mesolite/base";
import { isPlainScalar, type Quantities, quantitiesContain, quantitiesOf, toPostRefinement } from "@mesolite/resources";
import type { ExecutorInfo, Request, Resource, TaskInfo } from "@mesolite/wire";
import type { AcceptedOffers } from "../state/accept.ts";
import { addressOf, type FrameworkRecord } from "../state/framework.ts";
import { type DemandSigns, type FrameworkDemand, trimOldest, type WaitingRequest } from "../state/sharing.ts";
import { count, log, setTimer, type Turn } from "../turn.ts";
import { isAhead } from "./hold-precedence.ts";
import { endHold } from "./holds.ts";
import { noteArrival } from "./preempt.ts";

/** Beyond `maxRequests` entries, only the first one of each role counts. */
const maxRequests = 100;
const maxEntries = 1_000;
const maxPorts = 100;
const maxBeneficiaries = 10_000;
const maxAgentIds = 1_000;
const maxResourceNames = 16;
const maxNameLength = 256;
const maxGangTasks = 2_000;

/** Calls that arrive within this time count as the response to one OFFERS event. */
const sameResponseMs = 500;

/** Ordinary allocation gets this much time to serve a new request. It is also the interval between reviews. */
export const reviewIntervalMs = 1_000;

/** Handles REQUEST, which replaces the framework's earlier requests. Invalid entries are ignored, since the call has no response. */
export function setRequests(turn: Turn, framework: FrameworkRecord, given: readonly Request[]): void {
  count(turn, "messages_resource_request");
  const demand = demandOf(turn, framework);
  const before = new Map(demand.requests.map((request) => [request.key, request]));
  const countsBefore = new Map(demand.requests.map((request) => [request, request.count]));
  const requests = new Map<string, WaitingRequest>();
  const roles = new Set<string | undefined>();
  const tooMany = `only the first ${maxRequests} entries count, and the first of each role among ${maxEntries}`;
  let problem = given.length > maxEntries ? tooMany : undefined;
  for (const [position, entry] of given.slice(0, maxEntries).entries()) {
    const role = entry.resources?.[0]?.allocation_info?.role;
    if (position >= maxRequests && roles.has(role)) {
      problem = tooMany;
      continue;
    }
    roles.add(role);
    const parsed = parseRequest(turn, framework, entry);
    if (typeof parsed === "string") {
      problem ??= parsed;
      continue;
    }
    const { key, count: tasks, agentIds, maxPerAgent, ports, isLongRunning, replaces, version } = parsed;
    const latest = { count: tasks, agentIds, maxPerAgent, ports, isLongRunning, replaces, version, position };
    const twin = requests.get(key);
    // A client without the Mesolite extensions lists each of its equal tasks separately.
    if (twin && !twin.isGang) twin.count += tasks;
    else if (!twin && tasks > 0) requests.set(key, Object.assign(before.get(key) ?? parsed, latest));
  }
  if (problem) log(turn, "warn", `Ignoring part of a REQUEST call of framework ${framework.id}: ${problem}`);
  demand.isExplicit = true;
  demand.signs.clear();
  demand.requests = [...requests.values()];
  for (const request of demand.requests) {
    if (demand.backoffs.get(request.key)?.version !== request.version) demand.backoffs.delete(request.key);
    const added = request.count - (countsBefore.get(request) ?? 0);
    if (added > 0) noteArrival(request, added, turn.nowMs);
    // A search in progress must not keep agents that the request no longer allows.
    const { agentIds, gangSearch } = request;
    if (agentIds && gangSearch)
      request.gangSearch = { ...gangSearch, suitable: new Set([...gangSearch.suitable].filter((id) => agentIds.has(id))) };
  }
  for (const hold of turn.state.sharing.holds)
    if (hold.request.frameworkId === framework.id && !hold.offerIds && requests.get(hold.request.key) !== hold.request)
      endHold(turn, hold);
  scheduleReview(turn, reviewIntervalMs);
}

/** @returns the request, or what is wrong with it */
function parseRequest(turn: Turn, framework: FrameworkRecord, given: Request): WaitingRequest | string {
  const resources = given.resources ?? [];
  if (resources.length > 4 * maxResourceNames) return "an entry has too many resources";
  const named = resources.find(({ allocation_info }) => allocation_info?.role !== undefined)?.allocation_info?.role;
  const role = named ?? (framework.roles.length === 1 ? framework.roles[0] : undefined);
  if (role === undefined) return "a framework with several roles must set allocation_info.role";
  if (!framework.roles.includes(role)) return "an entry names a role that the framework does not have";
  const amounts = plainAmounts(toPostRefinement(resources));
  if (amounts.size === 0 || amounts.size > maxResourceNames)
    return `an entry must have 1 to ${maxResourceNames} unreserved scalars`;
  if ([...amounts].some(([name, millis]) => name.length > maxNameLength || !Number.isSafeInteger(millis)))
    return "an entry has an invalid resource";
  const tasks = given.count ?? 1;
  if (given.gang === true && tasks > maxGangTasks) return `a gang can have at most ${maxGangTasks} tasks`;
  const ids = given.agent_id ? [given.agent_id] : (given.agent_ids ?? []).slice(0, maxAgentIds);
  // Keeping only registered agents bounds the memory. The agent's own ID string is shared.
  const agentIds = ids.length === 0 ? undefined : new Set(ids.flatMap(({ value }) => turn.state.agents.get(value)?.id ?? []));
  const name = (given.name ?? "").slice(0, maxNameLength).replaceAll(/\p{Cc}/gu, " ");
  const isGang = given.gang === true;
  const key = JSON.stringify([
    role,
    name,
    isGang,
    [...amounts].toSorted(([a], [b]) => (a < b ? -1 : 1)),
    given.agent_id?.value.slice(0, maxNameLength),
  ]);
  const maxPerAgent = given.max_per_agent === undefined || given.max_per_agent === 0 ? Infinity : given.max_per_agent;
  const described = { key, frameworkId: framework.id, role, name, amounts, isGang, isAssumed: false, count: tasks };
  const details = {
    ports: fixedPorts(resources),
    isLongRunning: given.long_running,
    replaces: given.replaces,
    version: given.version?.slice(0, maxNameLength),
  };
  return { ...newRequest(described, turn.nowMs), ...details, agentIds, maxPerAgent };
}

/** Returns the first `maxPorts` of the requested ports. */
function fixedPorts(resources: readonly Resource[]): readonly number[] {
  const ranges = resources.find(({ name }) => name === "ports")?.ranges?.range ?? [];
  const ports = new Set<number>();
  for (const { begin, end } of ranges.slice(0, maxPorts))
    for (let port = begin; port <= Math.min(end, 65_535) && ports.size < maxPorts; port++) ports.add(port);
  return [...ports];
}

export function newRequest(
  described: Pick<WaitingRequest, "key" | "frameworkId" | "role" | "name" | "amounts" | "isGang" | "isAssumed" | "count">,
  sinceMs: number,
): WaitingRequest {
  return {
    ...described,
    sinceMs,
    agentIds: undefined,
    maxPerAgent: Infinity,
    progressAtMs: sinceMs,
    arrivals: [],
    planAtMs: sinceMs + reviewIntervalMs,
    cursor: 0,
    searched: 0,
    obstacle: undefined,
  };
}

export function plainAmounts(resources: readonly Resource[]): Quantities {
  return quantitiesOf(resources.filter(isPlainScalar));
}

/** Returns the demand of the framework's current subscription, creating it if needed. */
export function demandOf({ state }: Turn, framework: FrameworkRecord): FrameworkDemand {
  const address = addressOf(framework.connection) ?? "";
  const known = state.sharing.demands.get(framework.id);
  if (known?.address === address) return known;
  const demand: FrameworkDemand = { address, isExplicit: false, requests: [], backoffs: new Map(), signs: new Map() };
  state.sharing.demands.set(framework.id, demand);
  return demand;
}

export function signsOf({ signs }: FrameworkDemand, role: string): DemandSigns {
  let known = signs.get(role);
  if (!known) signs.set(role, (known = { declined: [], launchesAfterLeftover: false, launched: 0, halvings: 0 }));
  return known;
}

/** Counts a launched task or task group against the request that it satisfies, so that the framework need not resend its requests. */
export function noteLaunch(
  turn: Turn,
  accepted: AcceptedOffers,
  tasks: readonly TaskInfo[],
  executor: ExecutorInfo | undefined,
): void {
  const { state, nowMs } = turn;
  const { framework, role, agentId } = accepted;
  const frameworkId = framework.id;
  const demand = state.flags.preemptibleRoles.length > 0 ? demandOf(turn, framework) : state.sharing.demands.get(frameworkId);
  const hold = state.sharing.holdsByAgent.get(agentId);
  if (!demand || (demand.isExplicit && demand.requests.length === 0 && !hold)) return;
  const resources = tasks.flatMap((task) => task.resources ?? []);
  const own = quantitiesOf(resources);
  const whole = executor ? quantitiesOf([...resources, ...(executor.resources ?? [])]) : own;
  if (!demand.isExplicit)
    noteLastTask(signsOf(demand, role), plainAmounts([...resources, ...(executor?.resources ?? [])]), nowMs);
  // Other tasks of the same size must not make a gang look smaller. A framework that sets `version` names its gangs with it.
  const gang = tasks[0]?.labels?.labels?.find(({ key }) => key === gangLabel)?.value;
  const covers = (request: WaitingRequest): boolean =>
    request.frameworkId === frameworkId &&
    request.role === role &&
    (request.version === undefined || !request.isGang || gang === request.version) &&
    (request.isAssumed || quantitiesContain(whole, request.amounts));
  const isSameSize = ({ amounts, isAssumed }: WaitingRequest): boolean =>
    isAssumed || [...amounts].every(([name, millis]) => (own.get(name) ?? 0) <= millis);
  const used = hold?.offerIds && covers(hold.request) ? hold : undefined;
  const request = used?.request ?? demand.requests.find((one) => one.count > 0 && covers(one) && isSameSize(one));
  if (!request) return;
  request.count = Math.max(0, request.count - 1);
  request.wasDisplaced = false;
  if (used?.isPreempting !== true) request.progressAtMs = nowMs;
  for (const other of demand.requests) if (isAhead(other, request)) other.overtakenAtMs = nowMs;
  if (!used) return;
  used.launched++;
  const { key, version, isLongRunning } = request;
  if (!demand.backoffs.get(key)?.hasCrashed) demand.backoffs.delete(key);
  const { beneficiaries } = state.sharing;
  // One container of a pod may finish while the others keep running.
  const beneficiary = { frameworkId, key, version, isLongRunning: isLongRunning && tasks.length === 1 };
  if (used.victims.length > 0) for (const { task_id } of tasks) beneficiaries.set(`${frameworkId} ${task_id.value}`, beneficiary);
  trimOldest(beneficiaries, maxBeneficiaries);
  const signs = demand.signs.get(role);
  if (signs) signs.launched++;
}

/**
 * A launch disproves the earlier evidence that the framework has enough. The evidence of the last moments stays, because a
 * framework responds to the offers of one event in any order.
 */
function noteLastTask(signs: DemandSigns, amounts: Quantities, nowMs: number): void {
  signs.lastTask = amounts;
  signs.declined = signs.declined.filter(({ atMs }) => nowMs - atMs < sameResponseMs);
  if (signs.leftoverAtMs === undefined || nowMs - signs.leftoverAtMs < sameResponseMs) return;
  signs.leftoverAtMs = undefined;
  signs.launchesAfterLeftover = true;
}

/** Makes sure that the requests and holds are reviewed after at most `delayMs`. */
export function scheduleReview(turn: Turn, delayMs: number): void {
  const { sharing } = turn.state;
  if (sharing.reviewAtMs !== undefined && sharing.reviewAtMs <= turn.nowMs + delayMs) return;
  sharing.reviewAtMs = turn.nowMs + delayMs;
  setTimer(turn, delayMs, { kind: "sharingDue" });
}
