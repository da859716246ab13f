import { Link } from "@tanstack/react-router";
import { type ReactNode, useMemo } from "react";
import { Chips } from "../shared/chips.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { locale } from "../shared/language.ts";
import { SearchBox } from "../shared/search-box.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { Name } from "../shared/name.tsx";
import type { Cluster } from "./cluster/cluster.ts";
import type { ClusterEvent } from "./cluster/events.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { useListSearch } from "./list-search.ts";
import { Loading } from "./loading.tsx";
import { agentState, frameworkState, type ShownState, taskState } from "./states.ts";
import { sandboxOf, sandboxRoute } from "./task-table.tsx";
import { messages } from "./messages.ts";

const subjects = { task: messages.taskEvents, agent: messages.agentEvents, framework: messages.frameworkEvents } as const;
type Subject = keyof typeof subjects;

/** Lists the state transitions of tasks, agents and frameworks. */
export function EventsPage(): ReactNode {
  const { cluster } = useCluster();
  const { q, state: subject, change } = useListSearch();
  const { events, revisions } = cluster;
  const rows = useMemo(() => {
    const wanted = q.trim().toLowerCase();
    // Reverse the list, so that events within the same millisecond are also shown newest first.
    return events
      .toReversed()
      .filter(
        (event) =>
          (subject === "" || event.subject === subject) &&
          (wanted === "" ||
            `${event.name} ${event.id} ${event.message ?? ""} ${shownState(event).text}`.toLowerCase().includes(wanted)),
      );
  }, [events, revisions.events, q, subject]);
  const columns = useMemo(() => columnsOf(cluster), [cluster]);
  const chips = [
    { value: "", text: messages.all, count: events.length },
    ...(Object.keys(subjects) as Subject[]).map((value) => ({
      value,
      text: subjects[value],
      count: events.filter((event) => event.subject === value).length,
    })),
  ];
  return (
    <>
      <div className="bar">
        <h1>{messages.events}</h1>
        <SearchBox className="push" label={messages.searchEvents} value={q} change={(text) => change({ q: text })} />
      </div>
      <Loading>
        <Chips label={messages.what} chips={chips} value={subject} choose={(value) => change({ state: value })} />
        <DataTable
          label={messages.events}
          rows={rows}
          columns={columns}
          rowKey={keyOf}
          initialOrder={{ key: "time", descending: true }}
          empty={messages.noEvents}
          isFiltered
          isMain
        />
      </Loading>
    </>
  );
}

const keys = new WeakMap<ClusterEvent, string>();
let nextKey = 0;

/** Identical events can occur within one millisecond, so each event object gets a generated key. */
function keyOf(event: ClusterEvent): string {
  const known = keys.get(event) ?? String(nextKey++);
  keys.set(event, known);
  return known;
}

function shownState({ subject, state }: ClusterEvent): ShownState {
  if (subject === "task") return taskState(state);
  return subject === "agent" ? agentState(state) : frameworkState(state);
}

const time = new Intl.DateTimeFormat(locale, { timeStyle: "medium" });
const dateTime = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "medium" });

function timeText(atMs: number): string {
  const isToday = new Date(atMs).toDateString() === new Date().toDateString();
  return (isToday ? time : dateTime).format(atMs);
}

function columnsOf(cluster: Cluster): CellColumn<ClusterEvent>[] {
  return [
    {
      key: "time",
      title: messages.time,
      width: "172px",
      value: ({ atMs }) => atMs,
      cell: ({ atMs }) => <time dateTime={new Date(atMs).toISOString()}>{timeText(atMs)}</time>,
    },
    {
      key: "state",
      title: messages.state,
      width: "130px",
      value: (event) => shownState(event).text,
      cell: (event) => <StateLabel tone={shownState(event).tone}>{shownState(event).text}</StateLabel>,
    },
    {
      key: "name",
      title: messages.what,
      value: ({ name }) => name,
      cell: (event) => <Subject event={event} cluster={cluster} />,
    },
    {
      key: "message",
      title: messages.details,
      width: "44%",
      isOptional: true,
      value: ({ message = "" }) => message,
      cell: ({ id, message }) =>
        message ? (
          message
        ) : (
          <span className="mono muted clip" title={id}>
            {id}
          </span>
        ),
    },
  ];
}

function Subject({ event, cluster }: { event: ClusterEvent; cluster: Cluster }): ReactNode {
  const { subject, id, frameworkId = "" } = event;
  const name = <Name text={event.name} />;
  if (subject === "agent")
    return (
      <Link to={"/agents/$agentId" as never} params={{ agentId: id } as never}>
        {name}
      </Link>
    );
  if (subject === "framework")
    return (
      <Link to={"/frameworks/$frameworkId" as never} params={{ frameworkId: id } as never}>
        {name}
      </Link>
    );
  const row = cluster.tasks.find(frameworkId, id);
  if (row === undefined) return name;
  const { params, search } = sandboxOf(cluster.tasks, row);
  return (
    <Link to={sandboxRoute as never} params={params as never} search={search as never}>
      {name}
    </Link>
  );
}
