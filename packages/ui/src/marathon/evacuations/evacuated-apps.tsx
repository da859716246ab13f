import type { EvacuatedApp, Evacuation } from "@mesolite/api";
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

export function cannotMove({ method }: EvacuatedApp, { options }: Evacuation): boolean {
  return method === "persistentVolume" ? !options?.moveVolumes : method === "noOtherAgent";
}

function planText({ method, hostPaths = [] }: EvacuatedApp, { options }: Evacuation): string {
  const paths = hostPaths.join(", ");
  if (method === "noOtherAgent" && paths !== "" && !options?.leaveData) return messages.staysWithData(paths);
  const text = method === "persistentVolume" && options?.moveVolumes ? messages.movesWithVolumes : messages.methods[method];
  return paths === "" ? text : `${text} ${messages.leavesData(paths)}`;
}

function statusText({ method, status, hostPaths = [] }: EvacuatedApp): string {
  if (method === "noOtherAgent" && status === "kept") return messages.staysWithData(hostPaths.join(", "));
  return method === "persistentVolume" && status === "moving" ? messages.waitsForVolumes : messages.statuses[status];
}

/** Lists the plan or the progress of each app, starting with the apps that cannot move. */
export function EvacuatedApps({ evacuation, isStarted }: { evacuation: Evacuation; isStarted: boolean }): ReactNode {
  const { apps } = evacuation;
  if (apps.length === 0) return null;
  const rows = methodOrder
    .flatMap((method) => apps.filter((app) => app.method === method))
    .map((app) => ({ ...app, text: isStarted ? statusText(app) : planText(app, evacuation) }));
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
          {rows.map(({ appId, instances, method, text }) => (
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
              <td>{text}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
