import { type PointerEvent, type ReactNode, useSyncExternalStore } from "react";
import { ago, span } from "./format.ts";
import { locale } from "./language.ts";
import { withStill } from "./markup.ts";
import { messages } from "./messages.ts";

/** "3 min ago" for a moment in milliseconds since the epoch, kept true while it is on the page. The exact moment is its title. */
export function Ago({ atMs }: { atMs: number }): ReactNode {
  return <Moment atMs={atMs} text={ago} />;
}

/** The same for a column that says what happened then: "3 min", and "now" within the first minute. */
export function Since({ atMs }: { atMs: number }): ReactNode {
  return <Moment atMs={atMs} text={sinceText} />;
}

/** Only who points at one wants to read it, and a table has dozens. */
function tellMoment({ currentTarget }: PointerEvent<HTMLTimeElement>): void {
  currentTarget.title = new Date(currentTarget.dateTime).toLocaleString(locale);
}

function sinceText(atMs: number, nowMs: number): string {
  return nowMs - atMs < 60_000 ? messages.now : span(nowMs - atMs);
}

interface Props {
  readonly atMs: number;
  readonly text: (atMs: number, nowMs: number) => string;
}

const Moment = withStill<Props>(
  // The text, not the time: only where it changes is anything drawn again.
  ({ atMs, text }) => <Time atMs={atMs}>{useSyncExternalStore(subscribe, () => text(atMs, tickMs))}</Time>,
  ({ atMs, text }) => <Time atMs={atMs}>{text(atMs, Date.now())}</Time>,
);

function Time({ atMs, children }: { atMs: number; children: string }): ReactNode {
  return (
    <time dateTime={new Date(atMs).toISOString()} onPointerEnter={tellMoment}>
      {children}
    </time>
  );
}

// One clock for all cells of all tables.
const periodMs = 1000;
let tickMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(tick, periodMs);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}

function tick(): void {
  tickMs = Date.now();
  for (const listener of listeners) listener();
}
