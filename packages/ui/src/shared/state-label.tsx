import type { ReactNode } from "react";

/** The state colours used on every page. In order, they mean running, changing, waiting, failing and idle. */
export type Tone = "ok" | "busy" | "wait" | "bad" | "idle";

/** Shows a state as a label with its colour. */
export function StateLabel({ tone, children }: { tone: Tone; children: ReactNode }): ReactNode {
  return <span className={`state ${tone}`}>{children}</span>;
}
