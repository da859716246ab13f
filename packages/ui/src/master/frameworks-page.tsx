import { type ReactNode, useMemo } from "react";
import { Ago } from "../shared/ago.tsx";
import { Chips } from "../shared/chips.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { mib, trim } from "../shared/format.ts";
import { locale } from "../shared/language.ts";
import { PlainLink } from "../shared/plain-link.tsx";
import { SearchBox } from "../shared/search-box.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { Name } from "../shared/name.tsx";
import type { Framework } from "./cluster/cluster.ts";
import { type FrameworkShare, frameworkShares, capacityOf } from "./cluster/summary.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { useListSearch } from "./list-search.ts";
import { Loading } from "./loading.tsx";
import { frameworkState } from "./states.ts";
import { useMissingPermission } from "./permissions.tsx";
import { messages } from "./messages.ts";

/** Lists the frameworks with their resource shares. */
export function FrameworksPage(): ReactNode {
  const { cluster, revision } = useCluster();
  const { q, state, change } = useListSearch();
  const hidden = useMissingPermission(["view_frameworks"]);
  const shares = useMemo(
    () => new Map(frameworkShares(cluster, capacityOf(cluster).total).map((share) => [share.framework.id, share])),
    [cluster, revision],
  );
  const all = useMemo(() => [...cluster.frameworks.values()], [cluster, cluster.revisions.frameworks]);
  const ended = all.filter((framework) => framework.state === "completed");
  const shown = state === "ended" ? ended : all.filter((framework) => framework.state !== "completed");
  const wanted = q.trim().toLowerCase();
  const rows = shown.filter(({ name, id, roles, user }) =>
    `${name} ${id} ${roles.join(" ")} ${user}`.toLowerCase().includes(wanted),
  );
  const columns = useMemo(() => columnsWith(shares), [shares]);
  return (
    <>
      <div className="bar">
        <h1>{messages.frameworks}</h1>
        <SearchBox className="push" label={messages.searchFrameworks} value={q} change={(text) => change({ q: text })} />
      </div>
      <Loading>
        <Chips
          label={messages.state}
          chips={[
            { value: "", text: messages.activeFrameworks, count: all.length - ended.length },
            { value: "ended", text: messages.ended, count: ended.length },
          ]}
          value={state}
          choose={(value) => change({ state: value })}
        />
        <DataTable
          label={messages.frameworks}
          rows={rows}
          columns={columns}
          rowKey={({ id }) => id}
          initialOrder={{ key: state === "ended" ? "since" : "share", descending: true }}
          empty={hidden ?? messages.noFramework}
          isFiltered
          isMain
        />
      </Loading>
    </>
  );
}

const percent = new Intl.NumberFormat(locale, { style: "percent", maximumFractionDigits: 1 });

function columnsWith(shares: ReadonlyMap<string, FrameworkShare>): CellColumn<Framework>[] {
  const of = ({ id }: Framework): FrameworkShare | undefined => shares.get(id);
  return [
    {
      key: "name",
      title: messages.name,
      value: ({ name }) => name,
      cell: ({ id, name }) => (
        <PlainLink to="/frameworks/$frameworkId" params={{ frameworkId: id }}>
          <Name text={name} />
        </PlainLink>
      ),
    },
    {
      key: "state",
      title: messages.state,
      width: "130px",
      value: ({ state }) => frameworkState(state).text,
      cell: ({ state }) => <StateLabel tone={frameworkState(state).tone}>{frameworkState(state).text}</StateLabel>,
    },
    { key: "roles", title: messages.role, width: "18%", isOptional: true, value: ({ roles }) => roles.join(", ") },
    {
      key: "share",
      title: messages.share,
      width: "78px",
      numeric: true,
      value: (framework) => of(framework)?.share ?? 0,
      cell: (framework) => percent.format(of(framework)?.share ?? 0),
    },
    { key: "tasks", title: messages.tasks, width: "76px", numeric: true, isOptional: true, value: (f) => of(f)?.tasks ?? 0 },
    {
      key: "cpus",
      title: messages.cpuAllocated,
      width: "84px",
      numeric: true,
      isOptional: true,
      value: (framework) => of(framework)?.held.cpus ?? 0,
      cell: (framework) => trim(of(framework)?.held.cpus ?? 0),
    },
    {
      key: "mem",
      title: messages.memoryAllocated,
      width: "104px",
      numeric: true,
      isOptional: true,
      value: (framework) => of(framework)?.held.mem ?? 0,
      cell: (framework) => mib(of(framework)?.held.mem ?? 0),
    },
    {
      key: "since",
      title: messages.since,
      width: "110px",
      numeric: true,
      isOptional: true,
      value: ({ sinceMs, endedMs }) => endedMs || sinceMs,
      cell: ({ sinceMs, endedMs }) => (endedMs || sinceMs ? <Ago atMs={endedMs || sinceMs} /> : messages.none),
    },
  ];
}
