import type { AgentEvent, AgentState, TaskRun, UsageMeasured } from "@mesolite/agent";
import type { AgentRecord } from "@mesolite/master";
import type { Resources } from "@mesolite/resources";
import { busyCpus } from "../containers/changing-usage.ts";
import { Violation } from "../violation.ts";
import { amounts, thousandths } from "./amounts.ts";

/** Returns the revocable CPUs in thousandths. */
function revocableCpus(resources: Resources = []): number {
  let sum = 0;
  for (const { name, scalar, revocable } of resources) if (revocable && name === "cpus") sum += thousandths(scalar?.value ?? 0);
  return sum;
}

/** Checks that no revocable CPUs are offered beyond an agent's estimate. Running tasks alone may exceed an estimate that has shrunk. */
export function checkRevocableOffers(agents: Iterable<Pick<AgentRecord, "id" | "total" | "used" | "offered">>): void {
  for (const { id, total, used, offered } of agents) {
    const inOffers = revocableCpus(offered);
    if (inOffers > 0 && inOffers + revocableCpus(used) > revocableCpus(total))
      throw new Violation(
        "revocable",
        `${id} has ${revocableCpus(total)} revocable cpus, of which ${revocableCpus(used)} are used and ${inOffers} offered (in thousandths)`,
      );
  }
}

/** The part of an agent's state that the check reads. */
export type EvictionsView = Pick<AgentState, "frameworks" | "info">;

/** Checks one agent's response to each usage measurement. */
export class Evictions {
  /** The last sample of each container, and the number of consecutive periods in which the container was busy. */
  #history = new Map<string, { readonly cpuSecs: number; readonly atMs: number; readonly busyPeriods: number }>();
  /** The non-revocable tasks that ran before the measurement that is being handled. */
  #owners: readonly TaskRun[] | undefined;

  before(event: AgentEvent, state: () => EvictionsView | undefined): void {
    this.#owners = undefined;
    if (event.kind === "started") this.#history.clear();
    const view = event.kind === "usageMeasured" && state();
    if (!view) return;
    this.#record(event);
    this.#owners = liveTasks(view).filter(({ task }) => revocableCpus(task.info.resources) === 0);
  }

  /** Only revocable tasks are evicted, and those that remain fit beside the owners that have been busy for two periods. */
  stepped(name: string, state: EvictionsView): void {
    const owners = this.#owners;
    this.#owners = undefined;
    if (!owners) return;
    const live = liveTasks(state);
    const evicted = owners.find((owner) => !live.includes(owner));
    if (evicted)
      throw new Violation("revocable", `${name} evicted task ${evicted.task.info.task_id.value}, which is not revocable`);
    const busy = owners.filter((run) => (this.#history.get(run.parentId ?? run.containerId)?.busyPeriods ?? 0) >= 2);
    const needed = amounts(resourcesOf(busy)).cpus;
    const borrowed = revocableCpus(resourcesOf(live));
    if (needed > 0 && borrowed > 0 && needed + borrowed > amounts(state.info.resources ?? []).cpus)
      throw new Violation(
        "revocable",
        `${name} keeps ${borrowed} revocable cpus while busy tasks need ${needed} (in thousandths)`,
      );
  }

  #record({ samples }: UsageMeasured): void {
    const entries = samples.map(({ containerId, cpuSecs, atMs }) => {
      const last = this.#history.get(containerId);
      const isBusy = last && (1000 * (cpuSecs - last.cpuSecs)) / (atMs - last.atMs) > busyCpus - 1;
      return [containerId, { cpuSecs, atMs, busyPeriods: isBusy ? last.busyPeriods + 1 : 0 }] as const;
    });
    this.#history = new Map(entries);
  }
}

function resourcesOf(runs: readonly TaskRun[]): Resources {
  return runs.flatMap(({ task }) => task.info.resources ?? []);
}

/** Returns the tasks that are neither terminal nor being killed, by themselves or with their executor. */
function liveTasks({ frameworks }: EvictionsView): readonly TaskRun[] {
  return [...frameworks.values()].flatMap(({ runs, executors }) =>
    [...runs.values()].filter((run) => run.phase !== "ended" && !run.kill && !executors.get(run.executorId)?.kill),
  );
}
