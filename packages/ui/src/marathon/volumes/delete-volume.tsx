import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { PlanDialog } from "../../shared/plan-dialog.tsx";
import { Problem } from "../../shared/problem.tsx";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";
import { type Volume, shortId } from "./volume.ts";
import { VolumeName } from "./volume-name.tsx";
import { deleteVolume, deletionDryRun } from "./volumes.ts";

/** Asks for confirmation before it deletes a volume. A dry run reports a missing permission, or that the volume is in use again. */
export function DeleteVolume({ volume, close }: { volume: Volume; close: () => void }): ReactNode {
  const deletion = useAction(() => deleteVolume(volume.id), close);
  const { data: current, error } = useQuery({ ...deletionDryRun(volume.id), enabled: !deletion.isPending });
  const { state, containerPath, appId } = current ?? volume;
  return (
    <PlanDialog
      title={messages.deleteTitle(shortId(volume))}
      confirm={messages.deleteVolume}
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
      <p>{state === "missing" ? messages.recordIsRemoved : <b>{messages.dataIsDestroyed(containerPath, appId)}</b>}</p>
      {state === "suspended" && <p>{messages.instanceIsRemoved}</p>}
      <Problem error={error} what={messages.cannotDelete} />
    </PlanDialog>
  );
}
