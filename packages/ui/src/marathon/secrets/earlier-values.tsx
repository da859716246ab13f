import type { EarlierValue } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Button } from "../../shared/button.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { Name } from "../../shared/name.tsx";
import { Problem } from "../../shared/problem.tsx";
import type { CellColumn } from "../../shared/table-layout.tsx";
import { marathon } from "../client.ts";
import { useAction } from "../use-action.ts";
import { messages } from "./messages.ts";

const PlanDialog = lazy(async () => ({ default: (await import("../../shared/plan-dialog.tsx")).PlanDialog }));

interface Choice {
  readonly action: "restore" | "destroy";
  readonly value: EarlierValue;
}

/** Lists the earlier values of the secrets, or those of a project's variables. It shows nothing if there are none. */
export function EarlierValues({ project, mayChange = true }: { project?: string; mayChange?: boolean }): ReactNode {
  const { data = [], error } = useQuery({
    queryKey: ["earlier-values", project],
    queryFn: ({ signal }) => marathon.earlierValues.list({ project, signal }),
  });
  const [choice, choose] = useState<Choice>();
  if (data.length === 0) return <Problem error={error} />;
  return (
    <section className="cluster-section">
      <div className="bar">
        <h2>{messages.earlierValues}</h2>
      </div>
      <DataTable
        label={messages.earlierValues}
        rows={data}
        columns={columns(mayChange ? choose : undefined)}
        rowKey={({ name, version }) => `${name} ${version}`}
        empty=""
      />
      <Suspense>{choice && <Confirm {...choice} project={project} close={() => choose(undefined)} />}</Suspense>
    </section>
  );
}

function columns(choose: ((choice: Choice) => void) | undefined): CellColumn<EarlierValue>[] {
  return [
    { key: "name", title: messages.name, value: ({ name }) => name, cell: ({ name }) => <Name text={name} /> },
    {
      key: "set",
      title: messages.changedAt,
      isOptional: true,
      value: ({ version }) => version,
      cell: ({ version, changedBy }) => (
        <>
          <Ago atMs={Date.parse(version)} /> <span className="muted">{changedBy}</span>
        </>
      ),
    },
    {
      key: "ended",
      title: messages.endedAt,
      value: ({ endedAt }) => endedAt,
      cell: ({ reason, endedAt, endedBy }) => (
        <>
          {messages[`${reason}Value`]} <Ago atMs={Date.parse(endedAt)} /> <span className="muted">{endedBy}</span>
        </>
      ),
    },
    {
      key: "actions",
      title: messages.actions,
      actions: true,
      value: () => "",
      cell: (value) =>
        value.isDestroyed
          ? messages.destroyedValue
          : choose &&
            (["restore", "destroy"] as const).map((action) => (
              <Button key={action} className="writes" isSmall look="quiet" onClick={() => choose({ action, value })}>
                {messages[`${action}Value`]}
              </Button>
            )),
    },
  ];
}

function Confirm({ action, value, project, close }: Choice & { project: string | undefined; close: () => void }): ReactNode {
  const { name, version } = value;
  const request = useAction(() => marathon.earlierValues[action]({ project, names: [name], version }), close);
  const restorePlan = project === undefined ? messages.restoreSecretPlan : messages.restoreVariablePlan;
  return (
    <PlanDialog
      title={messages[`${action}Title`](name)}
      confirm={messages[`${action}Value`]}
      isDanger={action === "destroy"}
      isPending={request.isPending}
      error={request.error}
      run={() => request.run(false)}
      close={close}
    >
      <p>{action === "destroy" ? messages.destroyPlan : restorePlan}</p>
    </PlanDialog>
  );
}
