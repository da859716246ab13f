import { isPersistentVolume, isPlainScalar, isWithinRoles, type Resources, toMillis } from "@mesolite/resources";
import { isTerminal } from "@mesolite/wire";
import { executorsOnAgent } from "../accounting/executors.ts";
import { tasksOnAgent } from "../accounting/tasks.ts";
import { isLikelyToFinish, runTimeMs } from "../accounting/turnover.ts";
import type { ExecutorRecord } from "../state/executor.ts";
import type { OfferRecord } from "../state/offer.ts";
import type { TaskRecord } from "../state/task.ts";
import type { ClusterView } from "./shares.ts";

/** Unreserved, non-revocable scalars in thousandths, in the order of a request's resource names. */
export type Vector = readonly number[];

/** Tasks that can be preempted only together: one task, or all tasks of a default executor. */
export interface Candidate {
  readonly tasks: readonly TaskRecord[];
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
  names: readonly string[],
  scope: SurveyScope = everything,
): AgentSurvey {
  const { state, allocator, nowMs } = view;
  const { preemptibleRoles } = state.flags;
  const [returning, finishing] = [names.map(() => 0), names.map(() => 0)];
  for (const id of state.offersByAgent.get(agentId) ?? []) {
    const offer = state.offers.get(id);
    // Without preemption, a framework may keep an offer for as long as it likes.
    if (offer && (preemptibleRoles.length > 0 || !isOverdue(offer, nowMs))) addResourcesTo(returning, names, offer.resources);
  }
  const tasks = tasksOnAgent(state, agentId);
  const candidates: Candidate[] = [];
  const isFinishing = (task: TaskRecord): boolean => isLikelyToFinish(state, task, nowMs);
  for (const group of groupsOf(view, agentId, tasks)) {
    const { members } = group;
    const running = members.every(isKept) ? members : members.filter(isKept);
    const first = running[0];
    if (!first) {
      addGroupTo(returning, names, group);
      continue;
    }
    if (scope.needsFinishing && running.every(isFinishing)) addGroupTo(finishing, names, group);
    if (!scope.needsCandidates(first.role) || !isWithinRoles(first.role, preemptibleRoles) || hasVolume(view, members)) continue;
    const amounts = names.map(() => 0);
    addGroupTo(amounts, names, group);
    candidates.push({ tasks: running, role: first.role, amounts, runTimeMs: runTimeMs(first, nowMs) });
  }
  // Among tasks of the same age, the one that was launched last comes first.
  candidates.reverse().sort((a, b) => a.runTimeMs - b.runTimeMs);
  const free = names.map((name) => allocator.freeAmount(agentId, name));
  return { agentId, free, returning, finishing, candidates, tasks: tasks.length };
}

function isKept(task: TaskRecord): boolean {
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

function hasVolume({ state }: ClusterView, tasks: readonly TaskRecord[]): boolean {
  return tasks.some(
    ({ resources, agentId, frameworkId, executorId }) =>
      resources.some(isPersistentVolume) ||
      state.executors.get(agentId)?.get(frameworkId)?.get(executorId)?.resources.some(isPersistentVolume) === true,
  );
}

function addResourcesTo(sum: number[], names: readonly string[], resources: Resources): void {
  for (const resource of resources) {
    const i = names.indexOf(resource.name);
    if (i >= 0 && isPlainScalar(resource)) sum[i]! += toMillis(resource.scalar?.value ?? 0);
  }
}

function addGroupTo(sum: number[], names: readonly string[], { members, executor }: TaskGroup): void {
  for (const { resources } of members) addResourcesTo(sum, names, resources);
  if (executor) addResourcesTo(sum, names, executor.resources);
}
