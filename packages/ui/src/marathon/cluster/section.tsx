import type { UseQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { MaybeStale } from "../../shared/banner.tsx";
import { locale } from "../../shared/language.ts";
import { Problem } from "../../shared/problem.tsx";
import { span } from "../../shared/format.ts";
import { messages } from "./messages.ts";

interface Props<Data> {
  readonly title: string;
  readonly action?: ReactNode;
  readonly query: UseQueryResult<Data>;
  readonly children: (data: Data) => ReactNode;
}

/** A part of the cluster page that has its own request, which can fail by itself. */
export function Section<Data>({ title, action, query: { data, error, dataUpdatedAt }, children }: Props<Data>): ReactNode {
  return (
    <section className="cluster-section" aria-label={title}>
      <div className="bar">
        <h2>{title}</h2>
        <span className="push" />
        {action}
      </div>
      <Problem error={error} what={messages.requestFailed} isQuiet />
      {data !== undefined && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {children(data)}
        </MaybeStale>
      )}
    </section>
  );
}

/** Shows the time until an expiry as "in 3 days". The tooltip has the exact time. */
export function Expiry({ atMs, nowMs }: { atMs: number; nowMs: number }): ReactNode {
  const date = new Date(atMs);
  return (
    <time className={atMs > nowMs ? undefined : "bad"} dateTime={date.toISOString()} title={date.toLocaleString(locale)}>
      {atMs > nowMs ? messages.expiresIn(span(atMs - nowMs)) : messages.expired}
    </time>
  );
}
