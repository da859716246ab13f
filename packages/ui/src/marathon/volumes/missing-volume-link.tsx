import type { ReactNode } from "react";
import { PlainLink } from "../../shared/plain-link.tsx";
import type { Cause } from "@mesolite/api";
import { volumeMessages } from "./messages.ts";

/** Links to the missing volumes of an app. Renders nothing for any other cause. */
export function MissingVolumeLink({ appId, cause }: { appId: string; cause: Cause }): ReactNode {
  if (cause.kind !== "waitsForData" || cause.why !== "missing") return null;
  return (
    <p>
      <PlainLink className="btn small" to="/volumes" search={{ app: appId, state: "missing" }}>
        {volumeMessages.showMissing(cause.instances)}
      </PlainLink>
    </p>
  );
}
