import type { ReactNode } from "react";
import { PlainLink } from "../../shared/plain-link.tsx";
import { type Cause, isMissingData } from "../explanation.ts";
import { messages } from "./messages.ts";

/** Links to the missing volumes of an app. Renders nothing for any other cause. */
export function MissingVolumeLink({ appId, cause }: { appId: string; cause: Cause }): ReactNode {
  if (!isMissingData(cause)) return null;
  return (
    <p>
      <PlainLink className="btn small" to="/volumes" search={{ app: appId, state: "missing" }}>
        {messages.showMissing(cause.instances ?? 1)}
      </PlainLink>
    </p>
  );
}
