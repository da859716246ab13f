import type { Volume } from "@mesolite/api";
import type { ReactNode } from "react";
import { mib } from "../../shared/format.ts";
import { volumeMessages } from "./messages.ts";
import { agentName, shortId } from "./volume.ts";

/** Identifies a volume in one line: its id, path, owner, agent and size. */
export function VolumeName({ volume }: { volume: Volume }): ReactNode {
  const { id, containerPath, name = containerPath, appId, sizeMiB, isUnlimited } = volume;
  return (
    <span className="volume-name">
      <span className="mono" title={id}>
        {shortId(volume)}
      </span>
      {` · ${volumeMessages.description(name, appId, agentName(volume))}`}
      {sizeMiB !== undefined && !isUnlimited && (
        <>
          {" · "}
          <span className="size">{mib(sizeMiB)}</span>
        </>
      )}
    </span>
  );
}
