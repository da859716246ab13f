/**
 * Finds terminated tasks that the master no longer lists. A master keeps a limited number of them, and only in memory, so it loses
 * them in a failover. Each agent lists the tasks whose sandboxes it still has.
 */
import { machineName, type SandboxTask } from "@mesolite/client";
import type { Addresses } from "../cluster/addresses.ts";
import { plainState } from "../cluster/master-tasks.ts";
import { agentTimeoutMs, queryAgents } from "../cluster/query-agents.ts";
import { agentAt, attempt, bestEffort, masterAt } from "../cluster/request.ts";
import { marathonId, type Task } from "../cluster/task.ts";
import { presentTasks, type Target, targetOf } from "./find-tasks.ts";
import { agentUrls } from "./log-file.ts";
import { note } from "./note.ts";

type Agent = Pick<Task, "agentId" | "agentAddress" | "host">;

/**
 * Returns the known tasks, plus those on the agents that `name` may select. The agents are not searched if the known tasks are
 * enough: for a running task, or for a task that is named by its ID.
 */
export async function withEndedTasks(
  known: readonly Task[],
  name: string,
  options: Addresses & { readonly previous?: true },
): Promise<readonly Task[]> {
  const target = targetOf(known, name);
  if (typeof target === "string") return known;
  const [first] = target ? presentTasks(known, target) : [];
  const isEnough = first && (!first.hasEnded || (target?.kind === "task" && first.agentAddress !== undefined));
  if (isEnough && options.previous !== true) return known;
  const agents = await agentsOf(known, options);
  let tasks = known;
  const silent = new Set<string>();
  for (const pattern of target && first ? [patternOfTarget(target, first)] : patternsOfName(name)) {
    const responsive = agents.filter(({ host }) => !silent.has(machineName(host)));
    const results = await queryAgents(responsive, (agent) => searchAgent(agent, pattern, options));
    for (const [index, { host }] of responsive.entries()) if (results[index] === undefined) silent.add(machineName(host));
    tasks = merged(
      tasks,
      results.flatMap((found) => found ?? []),
    );
    if (targetOf(tasks, name) !== undefined) break;
  }
  if (silent.size > 0) note(`could not search ${hostsText([...silent])} for terminated tasks`);
  return tasks;
}

function hostsText([first, ...others]: readonly string[]): string {
  return others.length === 0 ? `the agent on ${first}` : `the agents on ${first} and ${others.length} more`;
}

/** Without a master, only the agents of the known tasks can be searched. */
async function agentsOf(known: readonly Task[], { master }: Addresses): Promise<readonly Agent[]> {
  const list = await bestEffort(masterAt(master).agents());
  if (list === undefined) return [...new Map(known.map((task) => [task.agentId, task])).values()];
  return [...list.slaves, ...(list.recovered_slaves ?? [])].map(({ id, hostname, pid }) => ({
    agentId: id,
    host: hostname,
    agentAddress: pid?.replace(/^.*@/, ""),
  }));
}

function patternOfTarget({ kind, name }: Target, task: Task): string {
  const own = marathonId(task.id);
  if (own === undefined) return task.id;
  if (kind !== "app") return `*${own.instance}*`;
  return name.startsWith("/") ? appPattern(name) : jobPattern(name);
}

/** Returns the task ID patterns for the meanings that `targetOf` gives a name, the most likely first. */
export function patternsOfName(name: string): readonly string[] {
  if (name.includes("/")) return [appPattern(name)];
  const [, instance, rest = ""] = /^([0-9a-f]{8})(\..+)?$/.exec(name) ?? [];
  if (instance !== undefined) return [`*${instance}*${rest}`, appPattern(name)];
  return marathonId(name) ? [name] : [appPattern(name), jobPattern(name), `*${name}*`];
}

function appPattern(appId: string): string {
  return `${appId.replace(/^\/+|\/+$/g, "").replaceAll("/", "_")}.*`;
}

function jobPattern(jobId: string): string {
  return `${jobId.replaceAll(".", "_")}_*`;
}

/**
 * Returns undefined if the agent does not respond. The master's proxy serves only callers who may read all sandboxes. Other callers
 * get the tasks of their apps from Marathon, or the tasks of their Unix users from the agent.
 */
async function searchAgent(agent: Agent, pattern: string, addresses: Addresses): Promise<readonly Task[] | undefined> {
  const endMs = performance.now() + agentTimeoutMs;
  let hasFailed = false;
  let hasList = false;
  for (const [index, url] of agentUrls(agent, addresses).entries()) {
    if (performance.now() >= endMs) break;
    const outcome = await attempt(agentAt(url, Math.ceil(endMs - performance.now())).sandboxes(pattern));
    // An agent of Apache Mesos has no such list, and responds with 404.
    hasFailed ||= outcome.kind === "failed" && !outcome.isForbidden;
    if (outcome.kind !== "found") continue;
    hasList = true;
    if (index === 0 || outcome.value.length > 0) return outcome.value.map((found) => taskOf(found, agent));
  }
  return hasFailed && !hasList ? undefined : [];
}

function taskOf(found: SandboxTask, { agentId, agentAddress, host }: Agent): Task {
  return {
    id: found.task_id,
    app: marathonId(found.task_id)?.appId ?? found.task_id,
    framework: found.framework_id,
    frameworkId: found.framework_id,
    executorId: found.executor_id,
    sandbox: found.path,
    agentId,
    agentAddress,
    host,
    ports: [],
    state: found.state === "TASK_UNKNOWN" ? "terminated" : plainState(found.state),
    hasEnded: true,
    sinceMs: Math.round(found.timestamp * 1000),
    message: found.message || undefined,
  };
}

/** The master's record has more details. Only the location is taken from the agent, whose ID may have changed since the launch. */
function merged(known: readonly Task[], found: readonly Task[]): readonly Task[] {
  const keyOf = ({ frameworkId, id }: Task): string => `${frameworkId} ${id}`;
  const added = new Map(found.toReversed().map((task) => [keyOf(task), task]));
  const located = known.map((task) => {
    const other = added.get(keyOf(task));
    added.delete(keyOf(task));
    return other && task.hasEnded
      ? { ...task, agentId: other.agentId, agentAddress: other.agentAddress, sandbox: other.sandbox }
      : task;
  });
  return [...located, ...added.values()];
}
