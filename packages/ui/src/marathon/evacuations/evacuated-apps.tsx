import type { EvacuatedApp } from "@mesolite/api";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { evacuationMessages as messages } from "./messages.ts";

const methodOrder: readonly EvacuatedApp["method"][] = [
  "persistentVolume",
  "noOtherAgent",
  "stopFirst",
  "replace",
  "job",
  "everyAgent",
];

export function cannotMove({ method }: EvacuatedApp): boolean {
  return method === "persistentVolume" || method === "noOtherAgent";
}

/** Lists the plan or the progress of each app, starting with the apps that cannot move. */
export function EvacuatedApps({ apps, isStarted }: { apps: readonly EvacuatedApp[]; isStarted: boolean }): ReactNode {
  if (apps.length === 0) return null;
  const rows = methodOrder.flatMap((method) => apps.filter((app) => app.method === method));
  return (
    <div className="card">
      <table className="table" aria-label={messages.apps}>
        <thead>
          <tr>
            <th>{messages.app}</th>
            <th>{messages.instances}</th>
            <th>{isStarted ? messages.state : messages.plan}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ appId, instances, method, status }) => (
            <tr key={appId}>
              <td>
                {method === "job" ? (
                  appId
                ) : (
                  <Link to="/apps/$appId" params={{ appId }}>
                    {appId}
                  </Link>
                )}
              </td>
              <td>{instances}</td>
              <td>{isStarted ? messages.statuses[status] : messages.methods[method]}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
