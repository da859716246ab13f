import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { span } from "../../shared/format.ts";
import { PlainLink } from "../../shared/plain-link.tsx";
import { Problem } from "../../shared/problem.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import { Name } from "../../shared/name.tsx";
import { jobRow, type JobRow, toneOfRun } from "./job-rows.ts";
import { jobs } from "./jobs.ts";
import { messages } from "./messages.ts";
import { RunQueue } from "./run-queue.tsx";

const RunCommandDialog = lazy(async () => ({ default: (await import("./run-dialogs.tsx")).RunCommandDialog }));

/** Lists all jobs with the outcome of their last run and the time of their next run. */
export function JobsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(jobs);
  const [isSubmitting, setSubmitting] = useState(false);
  return (
    <>
      <div className="bar">
        <h1>{messages.jobs}</h1>
        <span className="push" />
        <Button className="writes" onClick={() => setSubmitting(true)}>
          {messages.runCommand}
        </Button>
        <Link className="btn main writes" to="/jobs/create">
          {messages.createJob}
        </Link>
      </div>
      <Suspense>{isSubmitting && <RunCommandDialog close={() => setSubmitting(false)} />}</Suspense>
      <Problem error={error} what={data ? messages.staleData : messages.noResponseFromMarathon} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <RunQueue />
          <DataTable
            label={messages.jobs}
            rows={data.map(jobRow)}
            columns={columns(dataUpdatedAt)}
            rowKey={({ job }) => job.id}
            empty={messages.noJobYet}
            isMain
          />
        </MaybeStale>
      )}
    </>
  );
}

function columns(nowMs: number): CellColumn<JobRow>[] {
  return [
    {
      key: "id",
      title: messages.job,
      value: ({ job }) => job.id,
      cell: ({ job }) => (
        <PlainLink to="/jobs/$jobId" params={{ jobId: job.id }}>
          <b>
            <Name text={job.id} />
          </b>
        </PlainLink>
      ),
    },
    {
      key: "last",
      title: messages.lastRun,
      width: "24%",
      value: ({ last }) => last?.atMs ?? 0,
      cell: ({ last }) =>
        last ? (
          <>
            <StateLabel tone={toneOfRun[last.state]}>{messages[last.state]}</StateLabel>{" "}
            <span className="muted">
              <Ago atMs={last.atMs} />
            </span>
          </>
        ) : (
          <span className="muted">{messages.neverRan}</span>
        ),
    },
    {
      key: "now",
      title: messages.nowTitle,
      width: "20%",
      value: ({ running, waiting }) => running + waiting,
      cell: ({ running, waiting }) => (
        <>
          {running > 0 && <StateLabel tone="busy">{messages.runningCount(running)}</StateLabel>}{" "}
          {waiting > 0 && <StateLabel tone="wait">{messages.waitingRuns(waiting)}</StateLabel>}
        </>
      ),
    },
    { key: "next", title: messages.nextRun, width: "20%", value: ({ nextMs }) => nextMs, cell: (row) => nextText(row, nowMs) },
  ];
}

function nextText({ job: { schedules, dependencies }, nextMs }: JobRow, nowMs: number): string {
  if (nextMs < Infinity) return messages.inTime(span(nextMs - nowMs));
  if (dependencies.length > 0) return messages.afterJobs(dependencies.map(({ id }) => id).join(", "));
  return schedules.length > 0 ? messages.disabled : messages.onDemand;
}
