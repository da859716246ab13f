import { type ReactNode, useMemo } from "react";
import { locale } from "../shared/language.ts";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { EventApps } from "./event-apps.tsx";
import { eventTone, eventText } from "./event-text.ts";
import type { MarathonEvent } from "./marathon-event.ts";
import { messages } from "./messages.ts";

const time = new Intl.DateTimeFormat(locale, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });

/** Lists events, newest first. */
export function EventList({ events, isOfOneApp }: { events: readonly MarathonEvent[]; isOfOneApp: boolean }): ReactNode {
  const columns = useMemo(() => columnsOf(isOfOneApp), [isOfOneApp]);
  return (
    <DataTable
      label={messages.events}
      rows={events}
      columns={columns}
      rowKey={(event) => String(event.id)}
      empty={messages.noEvent}
      isOrdered
      isFiltered
      isMain
    />
  );
}

function columnsOf(isOfOneApp: boolean): CellColumn<MarathonEvent>[] {
  return [
    {
      key: "time",
      title: messages.time,
      width: "90px",
      value: (event) => event.atMs,
      cell: (event) => (
        <time className="muted" dateTime={new Date(event.atMs).toISOString()} title={new Date(event.atMs).toLocaleString(locale)}>
          {time.format(event.atMs)}
        </time>
      ),
    },
    {
      key: "what",
      title: messages.event,
      value: eventText,
      cell: (event) => (
        <details className="event">
          <summary>
            <StateLabel tone={eventTone(event)}>{""}</StateLabel>
            {eventText(event)}
          </summary>
          <pre className="mono">{JSON.stringify(event.body, undefined, 2)}</pre>
        </details>
      ),
    },
    ...(isOfOneApp
      ? []
      : [
          {
            key: "apps",
            title: messages.application,
            width: "34%",
            value: (event: MarathonEvent) => event.appIds.join(" "),
            cell: (event: MarathonEvent) => <EventApps appIds={event.appIds} />,
          },
        ]),
  ];
}
