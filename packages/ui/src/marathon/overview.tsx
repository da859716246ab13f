import { type ReactNode, Suspense, lazy } from "react";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";
import { AutoscalePanel } from "./autoscale/autoscale-panel.tsx";
import { Facts } from "./facts.tsx";
import { Instances, listName } from "./instances.tsx";
import { WhyPanel, useWhy } from "./diagnosis/diagnosis-panel.tsx";
import { NetworkPanel } from "./network/network-panel.tsx";
import { Addresses } from "./services/addresses.tsx";
import { messages } from "./messages.ts";

const AppLogs = lazy(async () => ({ default: (await import("./app-logs.tsx")).AppLogs }));

/** Shows an app's diagnosis, definition, addresses, instances and logs on one screen. */
export function Overview({ app, queued }: { app: App; queued: QueueItem | undefined }): ReactNode {
  const why = useWhy(app, queued);
  return (
    <>
      {why ? (
        <div className="split">
          <WhyPanel app={app} why={why} queued={queued} />
          <section className="card pad">
            <h2>{messages.definition}</h2>
            <Facts app={app} />
          </section>
        </div>
      ) : (
        <section className="card pad">
          <Facts app={app} isWide />
        </section>
      )}
      <Addresses appId={app.id} />
      <AutoscalePanel app={app} />
      <h2 className="apart">{listName(app)}</h2>
      <Instances app={app} queued={queued} maxRows={6} />
      <NetworkPanel key={app.id} appId={app.id} />
      <Suspense>
        <AppLogs app={app} />
      </Suspense>
    </>
  );
}
