import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { messages } from "./messages.ts";
import { Name } from "../shared/name.tsx";

/** The maximum number of apps to show for one event. An event for a large group can name hundreds of apps. */
const maxApps = 3;

export function EventApps({ appIds }: { appIds: readonly string[] }): ReactNode {
  return (
    <span className="event-apps">
      {appIds.slice(0, maxApps).map((appId) => (
        <Link key={appId} to="/apps/$appId" params={{ appId }}>
          <Name text={appId} />
        </Link>
      ))}
      {appIds.length > maxApps && <span className="muted">{messages.moreApps(appIds.length - maxApps)}</span>}
    </span>
  );
}
