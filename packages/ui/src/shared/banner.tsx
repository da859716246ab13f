import type { ReactNode } from "react";
import { Ago } from "./ago.tsx";
import { messages } from "./messages.ts";

/** A notice about the whole page, such as what is broken, since when, and what happens next. */
export function Banner({ isBad, children }: { isBad?: boolean; children: ReactNode }): ReactNode {
  return (
    <div className={isBad ? "banner bad" : "banner"} role="status">
      {children}
    </div>
  );
}

/** Shown while the event stream is disconnected and the page is polling. */
export function StreamBanner({ sinceMs }: { sinceMs: number | undefined }): ReactNode {
  if (sinceMs === undefined) return null;
  return (
    <Banner>
      <span>{messages.streamBroken}</span>
      <span className="muted">
        <Ago atMs={sinceMs} />
      </span>
    </Banner>
  );
}

/** While `isOld` is set, shows the last known data greyed out and with its age. */
export function MaybeStale({ isOld, sinceMs, children }: { isOld: boolean; sinceMs: number; children: ReactNode }): ReactNode {
  return (
    <>
      {isOld && (
        <p className="muted" role="status">
          {messages.oldSince} <Ago atMs={sinceMs} />
        </p>
      )}
      <div className={isOld ? "aged" : undefined}>{children}</div>
    </>
  );
}
