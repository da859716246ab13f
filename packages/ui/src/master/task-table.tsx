import { type ReactNode, useMemo } from "react";
import { Ago } from "../shared/ago.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { mib, trim } from "../shared/format.ts";
import { PlainLink } from "../shared/plain-link.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { Name } from "../shared/name.tsx";
import type { Cluster } from "./cluster/cluster.ts";
import type { Tasks } from "./cluster/tasks.ts";
import { hostOf, taskRowState } from "./states.ts";
import { useMissingPermission } from "./permissions.tsx";
import { messages } from "./messages.ts";

interface Props {
  readonly cluster: Cluster;
  /** Row indexes into `cluster.tasks`. */
  readonly rows: readonly number[];
  readonly empty: string;
  /** Whether this is the page's main list. If so, the page does the filtering instead of the table. */
  readonly isMain?: boolean;
  /** The column to omit, because the page is already about one agent or framework. */
  readonly without?: "host" | "framework";
}

/** A table of tasks with links to their sandboxes. */
export function TaskTable({ cluster, rows, empty, isMain, without }: Props): ReactNode {
  const hidden = useMissingPermission(["view_frameworks", "view_tasks"]);
  const hasGpus = useMemo(() => rows.some((row) => cluster.tasks.gpus[row]), [cluster, rows]);
  const columns = useMemo(
    () => columnsOf(cluster).filter(({ key }) => key !== without && (key !== "gpus" || hasGpus)),
    [cluster, cluster.revisions.agents, cluster.revisions.frameworks, without, hasGpus],
  );
  return (
    <DataTable
      label={messages.tasks}
      rows={rows}
      columns={columns}
      rowKey={(row) => `${cluster.tasks.frameworkId[row]} ${cluster.tasks.id[row]}`}
      initialOrder={{ key: "since", descending: true }}
      empty={hidden ?? empty}
      {...(isMain ? { isMain, isFiltered: true } : {})}
    />
  );
}

/** Returns the route parameters of a task's sandbox. */
export function sandboxOf(
  tasks: Tasks,
  row: number,
): { readonly params: Record<string, string>; readonly search: { task: string } } {
  const [id, agentId, frameworkId] = [tasks.id[row] ?? "", tasks.agentId[row] ?? "", tasks.frameworkId[row] ?? ""];
  return { params: { agentId, frameworkId, executorId: tasks.executorId[row] || id }, search: { task: id } };
}

export const sandboxRoute = "/agents/$agentId/frameworks/$frameworkId/executors/$executorId";

function columnsOf(cluster: Cluster): CellColumn<number>[] {
  const { tasks, frameworks } = cluster;
  const hosts = new Map<string, string>();
  const host = (row: number): string => {
    const id = tasks.agentId[row] ?? "";
    const known = hosts.get(id) ?? hostOf(cluster, id);
    hosts.set(id, known);
    return known;
  };
  const shown = (row: number) => taskRowState(cluster, row);
  return [
    {
      key: "name",
      title: messages.name,
      value: (row) => tasks.name[row] ?? "",
      cell: (row) => {
        const { params, search } = sandboxOf(tasks, row);
        return (
          <PlainLink to={sandboxRoute} params={params} search={search}>
            <Name text={tasks.name[row] ?? ""} />
          </PlainLink>
        );
      },
    },
    {
      key: "state",
      title: messages.state,
      width: "138px",
      value: (row) => shown(row).text,
      cell: (row) => (
        <span title={tasks.message[row]}>
          <StateLabel tone={shown(row).tone}>{shown(row).text}</StateLabel>
        </span>
      ),
    },
    {
      key: "id",
      title: messages.id,
      width: "15%",
      isOptional: true,
      value: (row) => tasks.id[row] ?? "",
      cell: (row) => (
        <span className="mono muted clip" title={tasks.id[row]}>
          {tasks.id[row]}
        </span>
      ),
    },
    { key: "host", title: messages.host, width: "13%", isOptional: true, value: host, cell: (row) => <Name text={host(row)} /> },
    {
      key: "framework",
      title: messages.framework,
      width: "11%",
      isOptional: true,
      value: (row) => frameworks.get(tasks.frameworkId[row] ?? "")?.name ?? "",
      cell: (row) => (
        <span className="muted">
          <Name text={frameworks.get(tasks.frameworkId[row] ?? "")?.name ?? ""} />
        </span>
      ),
    },
    {
      key: "cpus",
      title: messages.cpuAllocated,
      width: "84px",
      numeric: true,
      isOptional: true,
      value: (row) => tasks.cpus[row] ?? 0,
      cell: (row) => trim(tasks.cpus[row] ?? 0),
    },
    {
      key: "mem",
      title: messages.memoryAllocated,
      width: "92px",
      numeric: true,
      isOptional: true,
      value: (row) => tasks.mem[row] ?? 0,
      cell: (row) => mib(tasks.mem[row] ?? 0),
    },
    { key: "gpus", title: messages.gpu, width: "62px", numeric: true, isOptional: true, value: (row) => tasks.gpus[row] ?? 0 },
    {
      key: "since",
      title: messages.since,
      width: "104px",
      numeric: true,
      value: (row) => tasks.sinceMs[row] ?? 0,
      cell: (row) => (tasks.sinceMs[row] ? <Ago atMs={tasks.sinceMs[row] ?? 0} /> : messages.none),
    },
  ];
}
