import type { JobRunTask } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import { type ReactNode, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { span } from "../../shared/format.ts";
import { PlainLink } from "../../shared/plain-link.tsx";
import { Problem } from "../../shared/problem.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import { marathon } from "../client.ts";
import { type Action, useAction } from "../use-action.ts";
import { JobOutputs } from "./job-outputs.tsx";
import { type RunRow, runRows, taskStateOf, toneOfRun, toneOfTask } from "./job-rows.ts";
import { type Job, stopRun } from "./jobs.ts";
import { messages } from "./messages.ts";

/** Lists the runs of a job, newest first, each with a link to its log. */
export function JobRuns({ job }: { job: Job }): ReactNode {
  const stop = useAction(() => Promise.all(job.activeRuns.map(({ id }) => stopRun(job.id, id))));
  const [chosenId, choose] = useState<string>();
  const rows = runRows(job);
  const repeat = useAction(() => marathon.jobs.startRun(job.id, { resume: true }));
  const unfinished = rows[0]?.unfinishedRanks?.length ?? 0;
  const hasCheckpoint = job.run.outputs && ["failed", "canceled"].includes(rows[0]?.state ?? "");
  const ranked = rows.filter(({ rankTasks }) => rankTasks?.length);
  const shown = ranked.find(({ id }) => id === chosenId) ?? ranked[0];
  return (
    <>
      <div className="bar">
        <h2 className="apart">{messages.runs}</h2>
        <span className="push" />
        {job.activeRuns.length > 0 && <StopButton stop={stop} />}
        {(unfinished > 0 || hasCheckpoint) && (
          <Button className="writes" isSmall isPending={repeat.isPending} onClick={() => repeat.run(false)}>
            {unfinished > 0 ? messages.repeatFailed(unfinished) : messages.resumeRun}
          </Button>
        )}
      </div>
      <Problem error={stop.error ?? repeat.error} />
      <DataTable
        label={messages.runs}
        rows={rows}
        columns={columns(job.id, choose)}
        rowKey={({ id }) => id}
        empty={messages.noRunYet}
        isOrdered
        isMain={!shown && !job.run.outputs}
      />
      {job.run.outputs && <JobOutputs job={job} />}
      {shown && (
        <>
          <h2 className="apart">{messages.ranksOf(shown.id)}</h2>
          <DataTable
            label={messages.ranks}
            rows={shown.rankTasks ?? []}
            columns={rankColumns(job.id, shown.id)}
            rowKey={({ id }) => id}
            empty=""
            isOrdered
          />
        </>
      )}
    </>
  );
}

function StopButton({ stop }: { stop: Action }): ReactNode {
  return (
    <Button className="writes" isSmall isPending={stop.isPending} onClick={() => stop.run(false)}>
      {messages.stopRun}
    </Button>
  );
}

function columns(jobId: string, choose: (runId: string) => void): CellColumn<RunRow>[] {
  return [
    {
      key: "state",
      title: messages.state,
      width: "120px",
      value: ({ state }) => messages[state],
      cell: ({ state }) => <StateLabel tone={toneOfRun[state]}>{messages[state]}</StateLabel>,
    },
    {
      key: "began",
      title: messages.began,
      width: "130px",
      value: ({ beganMs }) => beganMs,
      cell: ({ beganMs }) => <Ago atMs={beganMs} />,
    },
    {
      key: "took",
      title: messages.took,
      width: "90px",
      numeric: true,
      value: ({ tookMs }) => tookMs ?? 0,
      cell: ({ tookMs }) => (tookMs === undefined ? "" : span(tookMs)),
    },
    {
      key: "tries",
      title: messages.tries,
      width: "110px",
      numeric: true,
      isOptional: true,
      value: ({ tries }) => tries,
      cell: ({ tries, ranks }) => (ranks ? messages.ranksDone(ranks.succeeded, ranks.total) : tries),
    },
    { key: "host", title: messages.host, width: "18%", isOptional: true, value: ({ task }) => machineName(task?.host ?? "") },
    {
      key: "message",
      title: messages.lastMessage,
      value: ({ reason, task, unfinishedRanks }) =>
        reason
          ? messages.reasons[reason]
          : unfinishedRanks?.length
            ? messages.unfinishedRanks(unfinishedRanks.join(", "))
            : (task?.message ?? ""),
    },
    {
      key: "log",
      title: messages.log,
      width: "90px",
      actions: true,
      value: () => "",
      cell: ({ id, task, rankTasks }) =>
        rankTasks?.length ? (
          <Button isSmall onClick={() => choose(id)}>
            {messages.ranks}
          </Button>
        ) : (
          task && <LogLink jobId={jobId} runId={id} taskId={task.id} agentId={task.agentId} />
        ),
    },
  ];
}

function rankColumns(jobId: string, runId: string): CellColumn<JobRunTask>[] {
  return [
    { key: "rank", title: messages.rank, width: "70px", numeric: true, value: ({ rank = 0 }) => rank },
    {
      key: "state",
      title: messages.state,
      width: "120px",
      value: (task) => messages[taskStateOf(task)],
      cell: (task) => <StateLabel tone={toneOfTask[taskStateOf(task)]}>{messages[taskStateOf(task)]}</StateLabel>,
    },
    { key: "host", title: messages.host, width: "18%", isOptional: true, value: ({ host = "" }) => machineName(host) },
    { key: "message", title: messages.lastMessage, value: ({ message = "" }) => message },
    {
      key: "log",
      title: messages.log,
      width: "70px",
      actions: true,
      value: () => "",
      cell: ({ id, rank = 0, agentId }) => <LogLink jobId={jobId} runId={`${runId}/${rank}`} taskId={id} agentId={agentId} />,
    },
  ];
}

interface LogProps {
  readonly jobId: string;
  readonly runId: string;
  readonly taskId: string;
  readonly agentId: string | undefined;
}

function LogLink({ jobId, runId, taskId, agentId = "" }: LogProps): ReactNode {
  return (
    <PlainLink
      to="/jobs/$jobId/tasks/$taskId"
      params={{ jobId, taskId }}
      search={{ agent: agentId }}
      label={messages.filesOf(runId)}
    >
      {messages.log}
    </PlainLink>
  );
}
