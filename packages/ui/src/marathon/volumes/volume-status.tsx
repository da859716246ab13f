import type { Volume } from "@mesolite/api";
import type { ReactNode } from "react";
import { Ago } from "../../shared/ago.tsx";
import { StateLabel, type Tone } from "../../shared/state-label.tsx";
import { volumeMessages } from "./messages.ts";
import type { VolumeState } from "./volume.ts";

const tones: Readonly<Record<VolumeState, Tone>> = {
  "in-use": "ok",
  suspended: "idle",
  retained: "wait",
  deleting: "busy",
  missing: "bad",
};

/** The state of a volume, with an explanation if it needs one. */
export function VolumeStatus({ volume }: { volume: Volume }): ReactNode {
  const { state, retainedAt, isNearlyFull, lacksBackup, isBackupUnknown, isUnsaved, divergence } = volume;
  const note = noteOf(volume);
  return (
    <>
      <StateLabel tone={tones[state]}>{volumeMessages.states[state]}</StateLabel>{" "}
      {state === "retained" && retainedAt !== undefined && (
        <span className="muted">
          <Ago atMs={Date.parse(retainedAt)} />
        </span>
      )}
      {isNearlyFull && (
        <div>
          <StateLabel tone="bad">{volumeMessages.nearlyFull}</StateLabel>
        </div>
      )}
      {divergence && (
        <div>
          <StateLabel tone="bad">{volumeMessages.divergence[divergence]}</StateLabel>
        </div>
      )}
      {(lacksBackup ?? isUnsaved) && (
        <div>
          <StateLabel tone="wait">
            {isUnsaved ? volumeMessages.unsaved : volumeMessages[isBackupUnknown ? "unreadBackups" : "noRecentBackup"]}
          </StateLabel>
        </div>
      )}
      {note !== undefined && <div className="note">{note}</div>}
    </>
  );
}

function noteOf({ state, retainedBecause, files, kind, isUnsaved, divergence }: Volume): string | undefined {
  if (divergence) return undefined;
  if (kind && state !== "missing")
    return kind === "hostPath" && isUnsaved ? volumeMessages.savingAdvice : volumeMessages.kinds[kind];
  if (state === "in-use" && files?.state === "written") return volumeMessages.writtenFiles(files.path ?? "");
  if (state === "in-use") return files?.state === "uploaded" ? volumeMessages.uploadedFiles : undefined;
  if (state === "retained") return retainedBecause && volumeMessages.retentionReasons[retainedBecause];
  return volumeMessages.stateNotes[state];
}
