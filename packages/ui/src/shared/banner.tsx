import type { ReactNode } from "react";
import { Ago } from "./ago.tsx";
import { messages } from "./messages.ts";

/** What is true of the whole page: something is broken, since when, what happens next. */
export function Banner({ isBad, children }: { isBad?: boolean; children: ReactNode }): ReactNode {
  return (
    <div className={isBad ? "banner bad" : "banner"} role="status">
      {children}
    </div>
  );
}

/** The event stream is broken, and the page polls. */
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

/** Keeps what was last known, greyed and with its age, while `isOld`. */
export function Aged({ isOld, sinceMs, children }: { isOld: boolean; sinceMs: number; children: ReactNode }): ReactNode {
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
