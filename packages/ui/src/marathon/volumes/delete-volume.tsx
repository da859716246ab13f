import type { Volume } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import { useAction } from "../use-action.ts";
import { volumeMessages } from "./messages.ts";
import { VolumeName } from "./volume-name.tsx";
import { shortId } from "./volume.ts";
import { deleteVolume, deletionDryRun } from "./volumes.ts";

/**
 * A dialog that asks for confirmation before deleting a volume. It runs a dry run first, to detect a missing permission or a
 * volume that is in use again.
 */
export function DeleteVolume({ volume, close }: { volume: Volume; close: () => void }): ReactNode {
  const deletion = useAction(() => deleteVolume(volume.id), close);
  const { data: current, error } = useQuery({ ...deletionDryRun(volume.id), enabled: !deletion.isPending });
  const { state, containerPath, appId } = current ?? volume;
  return (
    <PlanDialog
      title={volumeMessages.deleteTitle(shortId(volume))}
      confirm={volumeMessages.deleteVolume}
      isDanger
      isDisabled={!current || error !== null}
      isPending={deletion.isPending}
      error={error ? null : deletion.error}
      run={() => deletion.run(false)}
      close={close}
    >
      <p>
        <VolumeName volume={volume} />
      </p>
      <p>
        {state === "missing" ? volumeMessages.missingIsDeleted : <b>{volumeMessages.dataIsDestroyed(containerPath, appId)}</b>}
      </p>
      {volume.divergence && (
        <p>
          <b>{volumeMessages.divergence[volume.divergence]}</b>
        </p>
      )}
      {state === "suspended" && <p>{volumeMessages.instanceIsRemoved}</p>}
      <Problem error={error} what={volumeMessages.cannotDelete} />
    </PlanDialog>
  );
}
