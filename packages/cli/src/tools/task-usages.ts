import { displayUrl } from "@mesolite/net";
import { agentAt, attempt, masterAt } from "../cluster/request.ts";
import { agentUrl } from "../cluster/credentials.ts";
import { CommandError } from "../report.ts";
import { leadingMasterUrl, type MasterLookupOptions } from "./leading-master.ts";

/** The fields of an agent's `/monitor/statistics` that are shown. */
export interface Statistics {
  readonly cpus_limit?: number;
  readonly cpus_system_time_secs?: number;
  readonly cpus_user_time_secs?: number;
  readonly mem_limit_bytes?: number;
  readonly mem_rss_bytes?: number;
}

/** A running task and its resource usage. `statistics` is absent if the agent did not respond. */
export interface TaskUsage {
  readonly user: string;
  readonly framework: string;
  readonly task: string;
  readonly host: string;
  readonly statistics?: Statistics | undefined;
}

interface WireState {
  readonly frameworks: readonly {
    readonly name: string;
    readonly user: string;
    readonly tasks: readonly {
      readonly id: string;
      readonly name: string;
      readonly framework_id: string;
      readonly executor_id: string;
      readonly slave_id: string;
    }[];
  }[];
  readonly slaves: readonly { readonly id: string; readonly pid: string; readonly hostname: string }[];
}

interface Measured {
  readonly framework_id: string;
  readonly executor_id: string;
  readonly statistics: Statistics;
}

/** Maximum number of concurrent requests. Each one uses a socket. */
const maxConcurrentQueries = 100;

/**
 * Returns the running tasks of all frameworks, grouped by agent.
 * @throws CommandError
 */
export async function taskUsages(
  master: string,
  options: MasterLookupOptions & { readonly log: (line: string) => void },
): Promise<TaskUsage[]> {
  const { timeoutMs, log } = options;
  const url = await leadingMasterUrl(master, options);
  const outcome = await attempt(masterAt(url, timeoutMs).connection.get<WireState>("/master/state"));
  if (outcome.kind !== "found")
    throw new CommandError(outcome.kind === "failed" ? outcome.message : `${displayUrl(url)} is not a Mesos master`);
  const { frameworks, slaves } = outcome.value;
  const all = frameworks.flatMap((framework) => framework.tasks.map((task) => ({ framework, task })));
  const busy = slaves.flatMap((agent) => {
    const tasks = all.filter(({ task }) => task.slave_id === agent.id);
    return tasks.length === 0 ? [] : [{ agent, tasks }];
  });
  const usages: TaskUsage[] = [];
  for (let begin = 0; begin < busy.length; begin += maxConcurrentQueries) {
    const some = busy.slice(begin, begin + maxConcurrentQueries);
    const measured = await Promise.all(
      some.map(({ agent }) => measuredBy(agentUrl(url, agent.pid.replace(/^.*@/, "")), timeoutMs, log)),
    );
    for (const [index, { agent, tasks }] of some.entries())
      for (const { framework, task } of tasks) {
        const statistics = measured[index]?.get(`${task.framework_id} ${task.executor_id || task.id}`);
        usages.push({ user: framework.user, framework: framework.name, task: task.name, host: agent.hostname, statistics });
      }
  }
  return usages;
}

/**
 * Returns an agent's statistics, keyed by framework and executor ID, or an empty map if it does not respond. The executor of a
 * command task has the task's ID.
 */
async function measuredBy(url: string, timeoutMs: number, log: (line: string) => void): Promise<ReadonlyMap<string, Statistics>> {
  const outcome = await attempt(agentAt(url, timeoutMs).connection.get<readonly Measured[]>("/monitor/statistics"));
  if (outcome.kind !== "found") {
    log(`The agent at ${displayUrl(url)} did not report resource usage`);
    return new Map();
  }
  return new Map(outcome.value.map((one) => [`${one.framework_id} ${one.executor_id}`, one.statistics]));
}
