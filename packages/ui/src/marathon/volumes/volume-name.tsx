import type { ReactNode } from "react";
import { mib } from "../../shared/format.ts";
import { messages } from "./messages.ts";
import { type Volume, agentName, shortId } from "./volume.ts";

/** Identifies a volume in one line: its id, path, owner, agent and size. */
export function VolumeName({ volume }: { volume: Volume }): ReactNode {
  const { id, containerPath, appId, sizeMiB } = volume;
  return (
    <span className="volume-name">
      <span className="mono" title={id}>
        {shortId(volume)}
      </span>
      {` · ${messages.description(containerPath, appId, agentName(volume))}`}
      {sizeMiB !== undefined && (
        <>
          {" · "}
          <span className="size">{mib(sizeMiB)}</span>
        </>
      )}
    </span>
  );
}
