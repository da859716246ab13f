import type { Project, Release } from "@mesolite/api";
import type { ReactNode } from "react";
import { span } from "../../shared/format.ts";
import { Name } from "../../shared/name.tsx";
import { PlainLink } from "../../shared/plain-link.tsx";
import { type Order, orderRows } from "../../shared/row-order.ts";
import { StateLabel } from "../../shared/state-label.tsx";
import { type CellColumn, TableLayout } from "../../shared/table-layout.tsx";
import { type AppRow, groupRow } from "../app-rows.ts";
import { toneOfState } from "../app-state.ts";
import { messages } from "../messages.ts";
import { listMessages as texts } from "./list-messages.ts";

const maxRows = 30;
export const byName: Order = { key: "id", descending: false };

/** The first screen has no `address`, `action` or `setOrder`. */
interface Props {
  readonly projects: readonly Project[];
  /** Of all apps. */
  readonly rows: readonly AppRow[];
  readonly order?: Order;
  readonly setOrder?: (order: Order) => void;
  readonly address?: (project: Project) => ReactNode;
  readonly action?: (project: Project) => ReactNode;
}

export function ProjectTable({ projects, order = byName, setOrder = () => {}, ...rest }: Props): ReactNode {
  if (projects.length === 0) return null;
  const columns = columnsOf(rest);
  const shown = Array.from(orderRows(projects, columns, "", order).subarray(0, maxRows), (at, index) => ({
    key: projects[at]!.id,
    index,
    row: projects[at]!,
  }));
  return (
    <div className="projects">
      <TableLayout
        label={texts.projects}
        columns={columns}
        order={order}
        setOrder={setOrder}
        shown={shown}
        beforePx={0}
        afterPx={0}
        count={shown.length}
      />
      {projects.length > maxRows && <p className="muted">{texts.more(projects.length - maxRows)}</p>}
    </div>
  );
}

function columnsOf({ rows, address, action }: Pick<Props, "rows" | "address" | "action">): CellColumn<Project>[] {
  const byId = new Map(rows.map((row) => [row.id, row]));
  const rowsOf = ({ services }: Project): AppRow[] => services.flatMap((id) => byId.get(id) ?? []);
  const name = ({ id, expiresAt }: Project): ReactNode => (
    <>
      <PlainLink to="/projects/$projectId" params={{ projectId: id }}>
        <b>
          <Name text={id} />
        </b>
      </PlainLink>
      {expiresAt && <span className="muted"> {texts.expiresIn(span(Date.parse(expiresAt) - Date.now()))}</span>}
    </>
  );
  const release = ({ release: one }: Project): ReactNode =>
    one && (
      <>
        {one.number} {one.outcome === "failed" && <span className="bad">{texts.failed} </span>}
        <span className="muted">{revisionText(one)}</span>
      </>
    );
  return [
    { key: "id", title: texts.project, value: ({ id }) => id, cell: name },
    {
      key: "state",
      title: messages.state,
      width: "140px",
      value: (one) => groupRow(one.id, rowsOf(one)).state,
      cell: (one) => <ProjectState project={one} rows={rowsOf(one)} />,
    },
    {
      key: "address",
      title: texts.address,
      width: "27%",
      isOptional: true,
      value: ({ id }) => id,
      cell: (one) => address?.(one) ?? "",
    },
    {
      key: "release",
      title: texts.release,
      width: "22%",
      isOptional: true,
      value: (one) => one.release?.version ?? "",
      cell: release,
    },
    {
      key: "action",
      title: messages.actions,
      width: "84px",
      actions: true,
      isOptional: true,
      value: () => "",
      cell: (one) => action?.(one) ?? "",
    },
  ];
}

/** @param rows of the project's services */
export function ProjectState({ project, rows }: { project: Project; rows: readonly AppRow[] }): ReactNode {
  if (rows.length === 0) return null;
  const { state } = groupRow(project.id, rows);
  const isStopped = project.stopped.length > 0 && ["suspended", "scheduled", "complete"].includes(state);
  return (
    <StateLabel tone={isStopped ? "idle" : toneOfState[state]}>{isStopped ? texts.stopped : messages.states[state]}</StateLabel>
  );
}

export function revisionText({ revision }: Release): string {
  return [revision?.commit.slice(0, 7), revision?.branch, revision?.hasChanges && texts.withChanges].filter(Boolean).join(" · ");
}
