import { jobPriorityLabel } from "@mesolite/base";
import { isAllocatableTo, isPersistentVolume, isPlainScalar, isWithinRoles, type Resources, toMillis } from "@mesolite/resources";
import { isTerminal } from "@mesolite/wire";
import { executorsOnAgent } from "../accounting/executors.ts";
import { gangKeyOf } from "../accounting/gangs.ts";
import { tasksOnAgent } from "../accounting/tasks.ts";
import { isLikelyToFinish, runTimeMs } from "../accounting/turnover.ts";
import type { ExecutorRecord } from "../state/executor.ts";
import type { OfferRecord } from "../state/offer.ts";
import type { WaitingRequest } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import { type ClusterView, isSameTeam } from "./shares.ts";

/** Unreserved, non-revocable scalars in thousandths, in the order of `Dimensions.names`. */
export type Vector = readonly number[];

/** What a survey measures. The fixed ports of a request are one more resource, whose amount is the number of those ports. */
export interface Dimensions {
  readonly names: readonly string[];
  /** The amounts of one task. */
  readonly size: Vector;
  readonly role: string;
  readonly ports: readonly number[];
}

export function dimensionsOf({ role, amounts, ports = [] }: Pick<WaitingRequest, "role" | "amounts" | "ports">): Dimensions {
  const all = ports.length > 0 ? new Map(amounts).set("ports", ports.length) : amounts;
  return { names: [...all.keys()], size: [...all.values()], role, ports };
}

/** Tasks on one agent that can be preempted only together: one task, the tasks of a default executor, or the members of a gang. */
export interface Candidate {
  /** The gang's key, which its candidates on all agents share, or else the first task. */
  readonly key: string | TaskRecord;
  readonly tasks: readonly TaskRecord[];
  /** The number of tasks on all agents. */
  readonly total: number;
  /** Undefined unless the framework has marked the tasks as a job. */
  readonly priority: number | undefined;
  readonly isLongRunning: boolean;
  readonly role: string;
  readonly amounts: Vector;
  readonly runTimeMs: number;
}

/** How an agent's resources could become available. */
export interface AgentSurvey {
  readonly agentId: string;
  readonly free: Vector;
  /** Resources in offers that should return soon, and of tasks that are being killed. */
  readonly returning: Vector;
  /** The resources of tasks that are likely to finish. */
  readonly finishing: Vector;
  /** Youngest first. */
  readonly candidates: readonly Candidate[];
  /** The number of tasks that were examined. */
  readonly tasks: number;
}

/** The parts of a survey that the caller needs. Reading a task's resources and age is most of a survey's cost. */
export interface SurveyScope {
  readonly needsFinishing: boolean;
  /** Whether to ignore offers, and the tasks outside the request's top-level role. */
  readonly isTeamOnly?: boolean;
  /** Whether to list the candidates of a preemptible role. */
  readonly needsCandidates: (role: string) => boolean;
}

const everything: SurveyScope = { needsFinishing: true, needsCandidates: () => true };

/** A framework normally responds to an offer within this time. */
const offerResponseMs = 2_000;

export function isOverdue(offer: OfferRecord, nowMs: number): boolean {
  return nowMs - offer.madeAtMs >= offerResponseMs;
}

export function surveyAgent(
  view: ClusterView,
  agentId: string,
  dimensions: Dimensions,
  scope: SurveyScope = everything,
): AgentSurvey {
  const { state, allocator, nowMs } = view;
  const { preemptibleRoles } = state.flags;
  const { names } = dimensions;
  const [returning, finishing] = [names.map(() => 0), names.map(() => 0)];
  for (const id of state.offersByAgent.get(agentId) ?? []) {
    const offer = state.offers.get(id);
    // Without preemption, a framework may keep an offer for as long as it likes.
    if (offer && !scope.isTeamOnly && (preemptibleRoles.length > 0 || !isOverdue(offer, nowMs)))
      addResourcesTo(returning, dimensions, offer.resources);
  }
  const tasks = tasksOnAgent(state, agentId);
  const byKey = new Map<Candidate["key"], Candidate & { tasks: TaskRecord[]; amounts: number[] }>();
  const isFinishing = (task: TaskRecord): boolean => isLikelyToFinish(state, task, nowMs);
  for (const group of groupsOf(view, agentId, tasks)) {
    const { members } = group;
    if (scope.isTeamOnly && !isSameTeam(members[0]?.role ?? "", dimensions.role)) continue;
    const running = members.every(isKept) ? members : members.filter(isKept);
    const first = running[0];
    if (!first) {
      addGroupTo(returning, dimensions, group);
      continue;
    }
    if (scope.needsFinishing && running.every(isFinishing)) addGroupTo(finishing, dimensions, group);
    if (!scope.needsCandidates(first.role) || !isWithinRoles(first.role, preemptibleRoles) || hasVolume(view, members)) continue;
    const gang = gangKeyOf(first);
    const key = gang ?? first;
    let candidate = byKey.get(key);
    if (!candidate) {
      const priority = priorityOf(first);
      const { discovery, health_check } = first.definition;
      const isLongRunning = priority === undefined && (discovery ?? health_check ?? group.executor?.info.discovery) !== undefined;
      const total = Math.max(running.length, state.sharing.gangs.get(gang ?? "")?.size ?? 0);
      const amounts = names.map(() => 0);
      candidate = {
        key,
        tasks: [],
        total,
        priority,
        isLongRunning,
        role: first.role,
        amounts,
        runTimeMs: runTimeMs(first, nowMs),
      };
      byKey.set(key, candidate);
    }
    for (const task of running) candidate.tasks.push(task);
    addGroupTo(candidate.amounts, dimensions, group);
  }
  // Among tasks of the same age, the one that was launched last comes first.
  const candidates = [...byKey.values()].reverse().sort((a, b) => a.runTimeMs - b.runTimeMs);
  const free = names.map((name) => allocator.freeAmount(agentId, name));
  if (dimensions.ports.length > 0) addResourcesTo(free, dimensions, allocator.freeExtrasOn(agentId) ?? []);
  return { agentId, free, returning, finishing, candidates, tasks: tasks.length };
}

/** How room could become available under the quota limit of a top-level role. */
export interface TeamSurvey {
  /** The resources of the tasks that are being killed or are likely to finish. */
  readonly expected: Vector;
  /** Youngest first. */
  readonly candidates: readonly Candidate[];
  readonly work: number;
  readonly isComplete: boolean;
}

/** A large team is judged by a sample of this many tasks, which takes a few milliseconds. */
const maxTeamSample = 3_000;

export function surveyTeam(view: ClusterView, dimensions: Dimensions, scope: SurveyScope): TeamSurvey {
  const expected = dimensions.names.map(() => 0);
  const candidates = new Map<Candidate["key"], Candidate>();
  let tasks = 0;
  for (const { id, used } of view.state.agents.values()) {
    if (tasks >= maxTeamSample) break;
    if (!used.some(({ allocation_info }) => isSameTeam(allocation_info?.role ?? "", dimensions.role))) continue;
    const survey = surveyAgent(view, id, dimensions, { ...scope, isTeamOnly: true });
    tasks += survey.tasks;
    for (const i of expected.keys()) expected[i]! += survey.returning[i]! + survey.finishing[i]!;
    for (const one of survey.candidates)
      candidates.set(one.key, { ...one, amounts: one.amounts.map((millis) => (millis * one.total) / one.tasks.length) });
  }
  return {
    expected,
    candidates: [...candidates.values()].sort((a, b) => a.runTimeMs - b.runTimeMs),
    work: tasks + view.state.agents.size / 4,
    isComplete: tasks < maxTeamSample,
  };
}

function priorityOf({ definition }: TaskRecord): number | undefined {
  const priority = Number(definition.labels?.labels?.find(({ key }) => key === jobPriorityLabel)?.value);
  return Number.isSafeInteger(priority) ? priority : undefined;
}

export function isKept(task: TaskRecord): boolean {
  return task.kill === undefined && task.state !== "TASK_KILLING";
}

interface TaskGroup {
  readonly members: TaskRecord[];
  /** The default executor, which exits after its last task. A custom executor may keep running, so its resources do not count. */
  readonly executor?: ExecutorRecord;
}

function groupsOf({ state }: ClusterView, agentId: string, tasks: readonly TaskRecord[]): readonly TaskGroup[] {
  const byExecutor = new Map<string, TaskGroup>();
  for (const executor of executorsOnAgent(state, agentId))
    if (executor.info.type === "DEFAULT") byExecutor.set(`${executor.frameworkId}/${executor.id}`, { members: [], executor });
  const groups = [...byExecutor.values()];
  for (const task of tasks) {
    if (isTerminal(task.state)) continue;
    const group = byExecutor.size === 0 ? undefined : byExecutor.get(`${task.frameworkId}/${task.executorId}`);
    if (group) group.members.push(task);
    else groups.push({ members: [task] });
  }
  return groups;
}

export function hasVolume({ state }: ClusterView, tasks: readonly TaskRecord[]): boolean {
  return tasks.some(
    ({ resources, agentId, frameworkId, executorId }) =>
      resources.some(isPersistentVolume) ||
      state.executors.get(agentId)?.get(frameworkId)?.get(executorId)?.resources.some(isPersistentVolume) === true,
  );
}

function addResourcesTo(sum: number[], { names, ports, role }: Dimensions, resources: Resources): void {
  for (const resource of resources) {
    const i = names.indexOf(resource.name);
    if (i < 0) continue;
    if (isPlainScalar(resource)) sum[i]! += toMillis(resource.scalar?.value ?? 0);
    // A reservation with labels belongs to one particular task.
    else if (
      resource.ranges &&
      isAllocatableTo({ ...resource, allocation_info: undefined }, role) &&
      !resource.reservations?.at(-1)?.labels
    )
      sum[i]! += ports.filter((port) => resource.ranges?.range?.some(({ begin, end }) => begin <= port && port <= end)).length;
  }
}

function addGroupTo(sum: number[], dimensions: Dimensions, { members, executor }: TaskGroup): void {
  for (const { resources } of members) addResourcesTo(sum, dimensions, resources);
  if (executor) addResourcesTo(sum, dimensions, executor.resources);
}
