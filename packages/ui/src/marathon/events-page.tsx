import { type ReactNode, useState } from "react";
import { Button } from "../shared/button.tsx";
import { Chips } from "../shared/chips.tsx";
import { SearchBox } from "../shared/search-box.tsx";
import { EventList } from "./event-list.tsx";
import { eventKind, eventText } from "./event-text.ts";
import { type EventsSource, SourceChips } from "./history/source-chips.tsx";
import { StoredHistory } from "./history/stored-history.tsx";
import { type EventKind, eventKinds } from "./marathon-event.ts";
import { useEvents } from "./live.ts";
import { messages } from "./messages.ts";

export function EventsPage(): ReactNode {
  const [source, setSource] = useState<EventsSource>("stored");
  return (
    <>
      <div className="bar">
        <h1>{messages.events}</h1>
        <SourceChips value={source} choose={setSource} />
      </div>
      {source === "stored" ? <StoredHistory /> : <LiveEvents />}
    </>
  );
}

/** Lists the recent events that the leader retains, and new events as they arrive. */
function LiveEvents(): ReactNode {
  const latest = useEvents();
  const [paused, setPaused] = useState<typeof latest>();
  const [kind, setKind] = useState<EventKind | "all">("all");
  const [typed, setTyped] = useState("");
  const events = paused ?? latest;
  const wanted = typed.trim().toLowerCase();
  const found = events.filter((event) => `${eventText(event)} ${event.appIds.join(" ")}`.toLowerCase().includes(wanted));
  const counts = eventKinds.map((value) => ({ value, count: found.filter((event) => eventKind(event) === value).length }));
  return (
    <>
      <div className="bar">
        <span className="muted opt">{messages.eventsSince}</span>
        <SearchBox className="push" label={messages.searchEvents} value={typed} change={setTyped} />
        <Button aria-pressed={paused !== undefined} onClick={() => setPaused(paused ? undefined : latest)}>
          {paused ? messages.resumeUpdates : messages.pause}
        </Button>
      </div>
      <Chips
        label={messages.event}
        value={kind}
        choose={setKind}
        chips={[
          { value: "all" as const, text: messages.all, count: found.length },
          ...counts
            .filter(({ value, count }) => count > 0 || value === kind)
            .map(({ value, count }) => ({ value, text: messages.eventKinds[value], count })),
        ]}
      />
      <EventList events={kind === "all" ? found : found.filter((event) => eventKind(event) === kind)} isOfOneApp={false} />
    </>
  );
}
