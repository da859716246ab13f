import type { Plan, Volume } from "@mesolite/api";
import { type ReactNode, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { volumeMessages } from "./messages.ts";
import { VolumeName } from "./volume-name.tsx";
import { type VolumeAction, volumeActions } from "./volume.ts";

/** Names the persistent volumes that a change deletes, retains, reuses or skips. */
export function PlannedVolumes({ plan }: { plan: Plan }): ReactNode {
  const changes = plan.apps.flatMap(({ volumes = [] }) => volumes);
  return volumeActions.map((action) => {
    const volumes = changes.filter((change) => change.action === action);
    return volumes.length > 0 && <VolumeGroup key={action} action={action} volumes={volumes} />;
  });
}

/**
 * The maximum number of volumes to show until the user expands the list. A longer list would push the dialog's buttons off the
 * screen.
 */
const maxCollapsed = 5;

function VolumeGroup({ action, volumes }: { action: VolumeAction; volumes: readonly Volume[] }): ReactNode {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? volumes : volumes.slice(0, maxCollapsed);
  const title = volumeMessages.planned[action](volumes.length);
  return (
    <section className={`planned-volumes ${action}`} aria-label={title}>
      <b>{title}</b>
      <p>{volumeMessages.plannedNotes[action]}</p>
      <ul>
        {shown.map((volume) => (
          <li key={volume.id}>
            <VolumeName volume={volume} />
          </li>
        ))}
      </ul>
      {shown.length < volumes.length && (
        <Button isSmall onClick={() => setExpanded(true)}>
          {volumeMessages.showAll(volumes.length)}
        </Button>
      )}
    </section>
  );
}
