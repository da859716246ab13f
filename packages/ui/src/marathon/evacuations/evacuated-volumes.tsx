import type { EvacuatedVolume, Evacuation } from "@mesolite/api";
import type { ReactNode } from "react";
import { bytes } from "../../shared/format.ts";
import { evacuationMessages as messages } from "./messages.ts";

function stateText({ status, message, operation }: EvacuatedVolume): string {
  if (message !== undefined) return `${messages.volumeStatuses[status]}: ${message}`;
  const { to, doneBytes = 0, totalBytes } = operation ?? {};
  const copied = totalBytes && `${bytes(doneBytes)} / ${bytes(totalBytes)}`;
  return [messages.volumeStatuses[status] + (to ? ` → ${to}` : ""), copied, operation?.message].filter(Boolean).join(" · ");
}

/** Lists the volumes that are still on the agent, with the progress of their moves. */
export function EvacuatedVolumes({
  evacuation: { volumes = [] },
  isStarted,
}: {
  evacuation: Evacuation;
  isStarted: boolean;
}): ReactNode {
  if (volumes.length === 0) return null;
  return (
    <div className="card" style={{ marginTop: 16 }}>
      <table className="table" aria-label={messages.volumes}>
        <thead>
          <tr>
            <th>{messages.owner}</th>
            <th>{messages.path}</th>
            <th>{isStarted ? messages.state : messages.plan}</th>
          </tr>
        </thead>
        <tbody>
          {volumes.map((volume) => (
            <tr key={volume.id}>
              <td>{volume.owner}</td>
              <td>{volume.containerPath}</td>
              <td>{stateText(volume)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
