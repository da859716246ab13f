import type { Cause } from "@mesolite/api";
import type { ReactNode } from "react";
import { SetLinks } from "../secrets/set-links.tsx";
import { MissingVolumeLink } from "../volumes/missing-volume-link.tsx";
import { causeText } from "./text.ts";

/** Shows a cause, the last lines of the task's stderr, and links to the pages where the problem can be fixed. */
export function CauseDetails({ appId, cause }: { appId: string; cause: Cause }): ReactNode {
  const lines = "stderr" in cause && cause.stderr && "lines" in cause.stderr ? (cause.stderr.stdout ?? cause.stderr.lines) : [];
  return (
    <div className="cause">
      <p>{causeText(cause)}</p>
      {lines.length > 0 && <pre className="stderr-tail">{lines.join("\n")}</pre>}
      {cause.kind === "waitsForSecrets" && <SetLinks {...cause} />}
      <MissingVolumeLink appId={appId} cause={cause} />
    </div>
  );
}
