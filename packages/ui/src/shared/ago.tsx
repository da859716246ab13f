import { type PointerEvent, type ReactNode, useSyncExternalStore } from "react";
import { ago, span } from "./format.ts";
import { locale } from "./language.ts";
import { withStill } from "./markup.ts";
import { messages } from "./messages.ts";

/**
 * Shows a timestamp in milliseconds since the epoch as "3 min ago", and keeps the text current. The tooltip has the exact time.
 */
export function Ago({ atMs }: { atMs: number }): ReactNode {
  return <Moment atMs={atMs} text={ago} />;
}

/** A short form of `Ago` for table columns: "3 min", or "now" within the first minute. */
export function Since({ atMs }: { atMs: number }): ReactNode {
  return <Moment atMs={atMs} text={sinceText} />;
}

/** The tooltip is only formatted on hover, because a table has dozens of timestamps. */
function setTooltip({ currentTarget }: PointerEvent<HTMLTimeElement>): void {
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
  // Subscribe to the text instead of the time, so that a cell only re-renders when its text changes.
  ({ atMs, text }) => <Time atMs={atMs}>{useSyncExternalStore(subscribe, () => text(atMs, tickMs))}</Time>,
  ({ atMs, text }) => <Time atMs={atMs}>{text(atMs, Date.now())}</Time>,
);

function Time({ atMs, children }: { atMs: number; children: string }): ReactNode {
  return (
    <time dateTime={new Date(atMs).toISOString()} onPointerEnter={setTooltip}>
      {children}
    </time>
  );
}

// All table cells share one timer.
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
