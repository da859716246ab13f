import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useRouter } from "@tanstack/react-router";
import { type ReactNode, useDeferredValue, useMemo, useState } from "react";
import { DataTable } from "../shared/data-table.tsx";
import { useKeys } from "../shared/keys.ts";
import { numberText } from "../shared/language.ts";
import { UsageGaps, usagePollMs } from "../shared/measured-usage.tsx";
import { useTyped } from "../shared/use-typed.ts";
import { apps, queue, tasks } from "./api.ts";
import { appColumns } from "./app-columns.tsx";
import { type AppRow, appRows, hostsByApp, searchRows, treeRows, withUsage } from "./app-rows.ts";
import { AppsLayout, type AppsSearch, FirstApp } from "./apps-layout.tsx";
import { marathon } from "./client.ts";
import { messages } from "./messages.ts";
import { ReleasesLink } from "./releases/releases-link.tsx";
import { ProjectList } from "./projects/project-list.tsx";

const route = getRouteApi("/");
/** Marathon reads the usage of every task from the agents, which is too much work to repeat for a larger cluster. */
const maxMeasuredInstances = 5_000;

/** Lists all apps with their states and links to their pages. */
export function AppsPage(): ReactNode {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const { data, error, dataUpdatedAt } = useQuery(apps);
  const { rows, usageNote } = useMeasured(useRows());
  const router = useRouter();
  const change = (next: AppsSearch): void => {
    // If the user has followed a link to a page that is still loading, do not navigate back to the list.
    if (router.latestLocation.pathname !== "/") return;
    void navigate({ search: ((now: object) => ({ ...now, ...next })) as never, replace: true });
  };
  const [typed, type] = useTyped(search.q ?? "", (q) => change({ q: q === "" ? undefined : q }));
  const found = useSearched(rows, typed);
  const chosen = search.state ? found.filter(({ state }) => state === search.state) : found;
  useKeys([{ keys: "c", what: messages.create, run: () => void navigate({ to: "/create" }) }]);
  return (
    <AppsLayout
      search={search}
      change={change}
      typed={typed}
      type={type}
      found={data && found}
      isAny={rows.length > 0}
      error={error}
      atMs={dataUpdatedAt}
    >
      <ProjectList rows={rows} chosen={chosen} />
      <AppTable rows={chosen} isTree={search.view === "tree"} isEmpty={rows.length === 0} />
      {typed.endsWith("/") && found[0]?.id.startsWith(typed) && <ReleasesLink groupId={typed.slice(0, -1)} />}
      {usageNote}
    </AppsLayout>
  );
}

export function useRows(): readonly AppRow[] {
  const { data, dataUpdatedAt } = useQuery(apps);
  const queued = useQuery(queue).data;
  return useMemo(() => appRows(data ?? [], queued ?? [], dataUpdatedAt), [data, queued, dataUpdatedAt]);
}

/** Adds the measured usage to the rows. The note explains why the usage is missing or incomplete. */
export function useMeasured(rows: readonly AppRow[]): { readonly rows: readonly AppRow[]; readonly usageNote: ReactNode } {
  const instances = useMemo(() => rows.reduce((sum, { running }) => sum + running, 0), [rows]);
  const enabled = instances > 0 && instances <= maxMeasuredInstances;
  const { data, error } = useQuery({
    queryKey: ["usage"],
    queryFn: ({ signal }) => marathon.resourceUsage({ signal }),
    staleTime: usagePollMs,
    refetchInterval: usagePollMs,
    enabled,
  });
  const usage = enabled && !error ? data : undefined;
  return {
    rows: useMemo(() => withUsage(rows, usage?.apps ?? []), [rows, usage]),
    usageNote: enabled ? (
      <UsageGaps error={error} unavailable={usage?.unavailable} />
    ) : (
      instances > 0 && <p className="muted">{messages.tooManyToMeasure(numberText(maxMeasuredInstances))}</p>
    ),
  };
}

/**
 * Filters the rows by the search text. The hosts of instances are fetched only while the user searches, because the task list can
 * have 100,000 entries.
 */
function useSearched(rows: readonly AppRow[], typed: string): readonly AppRow[] {
  const text = useDeferredValue(typed);
  const { data } = useQuery({ ...tasks, enabled: text !== "" });
  const hosts = useMemo(() => hostsByApp(data ?? []), [data]);
  return useMemo(() => searchRows(rows, text, hosts), [rows, text, hosts]);
}

interface TableProps {
  readonly rows: readonly AppRow[];
  readonly isTree: boolean;
  readonly isEmpty: boolean;
}

function AppTable({ rows, isTree, isEmpty }: TableProps): ReactNode {
  const [closed, setClosed] = useState<ReadonlySet<string>>(new Set());
  const shown = useMemo(() => (isTree ? treeRows(rows, closed) : rows), [rows, isTree, closed]);
  const columns = useMemo(() => appColumns((group) => setClosed((now) => toggled(now, group))), []);
  return (
    <DataTable
      label={messages.applications}
      rows={shown}
      columns={columns}
      rowKey={(row) => row.id}
      empty={isEmpty ? <FirstApp /> : messages.nothingFound}
      isOrdered={isTree}
      isFiltered
      isMain
    />
  );
}

function toggled(set: ReadonlySet<string>, item: string): ReadonlySet<string> {
  const next = new Set(set);
  if (!next.delete(item)) next.add(item);
  return next;
}
