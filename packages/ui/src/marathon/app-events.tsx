import { type ReactNode, useState } from "react";
import { EventList } from "./event-list.tsx";
import { type EventsSource, SourceChips } from "./history/source-chips.tsx";
import { StoredHistory } from "./history/stored-history.tsx";
import { useEvents } from "./live.ts";
import { messages } from "./messages.ts";

/** The stored history of one app, or its live events. */
export function AppEvents({ appId }: { appId: string }): ReactNode {
  const [source, setSource] = useState<EventsSource>("stored");
  return (
    <>
      <SourceChips value={source} choose={setSource} />
      {source === "stored" ? <StoredHistory appId={appId} /> : <LiveEvents appId={appId} />}
    </>
  );
}

function LiveEvents({ appId }: { appId: string }): ReactNode {
  const events = useEvents().filter(({ appIds }) => appIds.includes(appId));
  return (
    <>
      <p className="muted">{messages.eventsSince}</p>
      <EventList events={events} isOfOneApp />
    </>
  );
}
