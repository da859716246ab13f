import type { ReactNode } from "react";
import { EventList } from "./event-list.tsx";
import { useEvents } from "./live.ts";
import { messages } from "./messages.ts";

/** What happened to one app, as far as Marathon remembers. */
export function AppEvents({ appId }: { appId: string }): ReactNode {
  const events = useEvents().filter(({ appIds }) => appIds.includes(appId));
  return (
    <>
      <p className="muted">{messages.eventsSince}</p>
      <EventList events={events} isOfOneApp />
    </>
  );
}
