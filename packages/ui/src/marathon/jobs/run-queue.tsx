import type { QueuedRun } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Name } from "../../shared/name.tsx";
import { PlainLink } from "../../shared/plain-link.tsx";
import { StateLabel } from "../../shared/state-label.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { marathon } from "../client.ts";
import { messages } from "./messages.ts";

const dialogs = {
  priority: lazy(async () => ({ default: (await import("./run-dialogs.tsx")).PriorityDialog })),
  stop: lazy(async () => ({ default: (await import("./run-dialogs.tsx")).StopRunDialog })),
};

interface Choice {
  readonly Dialog: (typeof dialogs)["stop"];
  readonly run: QueuedRun;
}

/** Lists the waiting runs above the jobs. It is absent while no run waits. */
export function RunQueue(): ReactNode {
  const [choice, choose] = useState<Choice>();
  const { data } = useQuery({
    queryKey: ["jobs", "::queue"],
    queryFn: ({ signal }) => marathon.jobs.queue({ signal }),
    // No event reports a new priority or reason.
    refetchInterval: 5_000,
  });
  const waiting = data?.runs.filter(({ state }) => state === "waiting").sort((a, b) => a.role.localeCompare(b.role)) ?? [];
  return (
    <>
      <Suspense>{choice && <choice.Dialog run={choice.run} close={() => choose(undefined)} />}</Suspense>
      {data && waiting.length > 0 && (
        <>
          <h2>{messages.runQueue}</h2>
          <DataTable
            label={messages.runQueue}
            rows={waiting}
            columns={columns(choose)}
            rowKey={({ jobId, id }) => `${jobId} ${id}`}
            empty=""
            isOrdered
          />
          {data.omitted > 0 && <p className="muted">{messages.omittedRuns(data.omitted)}</p>}
          {data.restricted > 0 && <p className="muted">{messages.hiddenRuns(data.restricted)}</p>}
          <h2 className="apart">{messages.allJobs}</h2>
        </>
      )}
    </>
  );
}

function columns(choose: (choice: Choice) => void): CellColumn<QueuedRun>[] {
  const reasonOf = ({ reason = "resources" }: QueuedRun): string => messages.waitReasons[reason];
  return [
    {
      key: "job",
      title: messages.job,
      value: ({ jobId }) => jobId,
      cell: ({ jobId }) => (
        <PlainLink to="/jobs/$jobId" params={{ jobId }}>
          <b>
            <Name text={jobId} />
          </b>
        </PlainLink>
      ),
    },
    { key: "role", title: messages.runRole, width: "9%", isOptional: true, value: ({ role }) => role },
    { key: "position", title: messages.queuePosition, width: "90px", numeric: true, value: ({ position = 0 }) => position },
    {
      key: "priority",
      title: messages.runPriority,
      width: "90px",
      numeric: true,
      isOptional: true,
      value: ({ priority }) => priority,
    },
    { key: "owner", title: messages.runOwner, width: "9%", isOptional: true, value: ({ owner = "" }) => owner },
    {
      key: "state",
      title: messages.state,
      width: "26%",
      value: reasonOf,
      cell: (run) => <StateLabel tone="wait">{reasonOf(run)}</StateLabel>,
    },
    {
      key: "actions",
      title: messages.runActions,
      width: "170px",
      actions: true,
      value: () => "",
      cell: (run) => (
        <>
          <Button className="writes" isSmall onClick={() => choose({ Dialog: dialogs.priority, run })}>
            {messages.runPriority}
          </Button>{" "}
          <Button className="writes" isSmall onClick={() => choose({ Dialog: dialogs.stop, run })}>
            {messages.stopRun}
          </Button>
        </>
      ),
    },
  ];
}
