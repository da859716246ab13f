import type { ReactNode } from "react";
import { EventList } from "./event-list.tsx";
import { useEvents } from "./live.ts";
import { messages } from "./messages.ts";

/** The events of one app that Marathon still retains. */
export function AppEvents({ appId }: { appId: string }): ReactNode {
  const events = useEvents().filter(({ appIds }) => appIds.includes(appId));
  return (
    <>
      <p className="muted">{messages.eventsSince}</p>
      <EventList events={events} isOfOneApp />
    </>
  );
}
