import { type ReactNode, useDeferredValue, useMemo } from "react";
import { Chips } from "../shared/chips.tsx";
import { SearchBox } from "../shared/search-box.tsx";
import type { Cluster } from "./cluster/cluster.ts";
import { isTerminal } from "./cluster/tasks.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { useListSearch } from "./list-search.ts";
import { Loading } from "./loading.tsx";
import { hostOf, isUnconfirmed, taskState } from "./states.ts";
import { TaskTable } from "./task-table.tsx";
import { messages } from "./messages.ts";

const groups = ["running", "starting", "trouble", "ended"] as const;
type Group = (typeof groups)[number];
const groupTexts: Readonly<Record<Group, string>> = {
  running: messages.running,
  starting: messages.starting,
  trouble: messages.trouble,
  ended: messages.ended,
};

/** Lists all tasks and the agents that they run on. */
export function TasksPage(): ReactNode {
  const { cluster, revision } = useCluster();
  const { q, state, change } = useListSearch();
  const wanted = useDeferredValue(q.trim().toLowerCase()); // Deferred to keep typing responsive: searching 100,000 tasks takes longer than a keystroke.
  const groupOf = useMemo(() => groupsOf(cluster), [cluster, revision]);
  const rows = useMemo(() => rowsOf(cluster, groupOf, state, wanted), [cluster, groupOf, state, wanted]);
  const counts = useMemo(() => {
    const sums = new Map<Group, number>();
    for (const group of groupOf) sums.set(group, (sums.get(group) ?? 0) + 1);
    return sums;
  }, [groupOf]);
  const chips = [
    { value: "", text: messages.all, count: groupOf.length },
    ...groups.map((value) => ({ value, text: groupTexts[value], count: counts.get(value) ?? 0 })),
  ];
  return (
    <>
      <div className="bar">
        <h1>{messages.tasks}</h1>
        <SearchBox className="push" label={messages.searchTasks} value={q} change={(text) => change({ q: text })} />
      </div>
      <Loading>
        <Chips label={messages.state} chips={chips} value={state} choose={(value) => change({ state: value })} />
        <TaskTable
          cluster={cluster}
          rows={rows}
          empty={state === "" && q === "" ? messages.noTasks : messages.noSuchTasks}
          isMain
        />
      </Loading>
    </>
  );
}

function groupsOf(cluster: Cluster): readonly Group[] {
  const { tasks } = cluster;
  return tasks.state.map((state, row) => {
    const { tone } = taskState(state, tasks.health[row]);
    if (tone === "bad" || isUnconfirmed(cluster, row)) return "trouble";
    if (isTerminal(state)) return "ended";
    return tone === "busy" ? "starting" : "running";
  });
}

/** Returns the rows in the selected group, or in all groups, that match the search text. */
function rowsOf(cluster: Cluster, groupOf: readonly Group[], state: string, wanted: string): readonly number[] {
  const { tasks, frameworks } = cluster;
  // There are far fewer agents and frameworks than tasks, so the match result is cached for each of them.
  const fits = (text: string): boolean => text.toLowerCase().includes(wanted);
  const fitting = new Map<string, boolean>();
  const fitsId = (id: string, name: () => string): boolean => {
    const known = fitting.get(id) ?? (fits(id) || fits(name()));
    fitting.set(id, known);
    return known;
  };
  const rows: number[] = [];
  for (const [row, group] of groupOf.entries()) {
    if (state !== "" && group !== state) continue;
    const [agentId, frameworkId] = [tasks.agentId[row] ?? "", tasks.frameworkId[row] ?? ""];
    if (
      wanted === "" ||
      fits(tasks.name[row] ?? "") ||
      fits(tasks.id[row] ?? "") ||
      fitsId(agentId, () => hostOf(cluster, agentId)) ||
      fitsId(frameworkId, () => frameworks.get(frameworkId)?.name ?? "")
    )
      rows.push(row);
  }
  return rows;
}
