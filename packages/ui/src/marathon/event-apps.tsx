import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { messages } from "./messages.ts";

/** A change of a large group names hundreds. */
const mostApps = 3;

export function EventApps({ appIds }: { appIds: readonly string[] }): ReactNode {
  return (
    <span className="event-apps">
      {appIds.slice(0, mostApps).map((appId) => (
        <Link key={appId} to="/apps/$appId" params={{ appId }}>
          {appId}
        </Link>
      ))}
      {appIds.length > mostApps && <span className="muted">{messages.moreApps(appIds.length - mostApps)}</span>}
    </span>
  );
}
