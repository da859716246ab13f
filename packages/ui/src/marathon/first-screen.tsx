import type { PodStatus, Project, ProjectList } from "@mesolite/api";
import type { ReactNode } from "react";
import { FrameLayout } from "../shared/frame-layout.tsx";
import { markup } from "../shared/markup.ts";
import { orderRows } from "../shared/row-order.ts";
import type { Scheme } from "../shared/scheme.ts";
import { TableLayout, firstOrder, rowHeightPx } from "../shared/table-layout.tsx";
import type { QueueItem } from "./api.ts";
import { appColumns } from "./app-columns.tsx";
import { appRows } from "./app-rows.ts";
import type { App } from "./app.ts";
import { AppsLayout, FirstApp } from "./apps-layout.tsx";
import { messages } from "./messages.ts";
import { podAsApp } from "./pods.ts";
import { ProjectTable } from "./projects/project-table.tsx";

interface Props {
  readonly apps: readonly App[];
  readonly queue: readonly QueueItem[];
  readonly projects: readonly Project[];
  readonly heightPx: number;
  readonly scheme: Scheme;
}

const noop = (): void => undefined;

/** Marathon's responses to the preload links in marathon.html, in the same order. */
export type FirstResponses = readonly [
  { readonly apps: readonly App[] },
  { readonly queue: readonly QueueItem[] },
  readonly PodStatus[],
  ProjectList?,
];

export function firstMarkup([{ apps }, { queue }, pods, listed]: FirstResponses, heightPx: number, scheme: Scheme): string {
  const all = [...apps, ...pods.map((pod) => podAsApp(pod, []))];
  const projects = listed?.projects.filter(({ services }) => services.length > 0) ?? [];
  return markup(<FirstScreen apps={all} queue={queue} projects={projects} heightPx={heightPx} scheme={scheme} />);
}

/** The app list in its initial state, before any user interaction. */
function FirstScreen({ apps, queue, projects, heightPx, scheme }: Props): ReactNode {
  const atMs = Date.now();
  const rows = appRows(apps, queue, atMs);
  return (
    <FrameLayout
      side="services"
      page="/"
      otherUrl={undefined}
      counts={{ applications: rows.length }}
      isLive
      scheme={scheme}
      isMoreShown={false}
      showMore={noop}
    >
      <AppsLayout search={{}} change={noop} typed="" type={noop} found={rows} isAny={rows.length > 0} error={null} atMs={atMs}>
        <ProjectTable projects={projects} rows={rows} />
        {rows.length === 0 ? (
          <div className="card empty">
            <FirstApp />
          </div>
        ) : (
          <FirstRows rows={rows} maxRows={Math.ceil(heightPx / rowHeightPx)} />
        )}
      </AppsLayout>
    </FrameLayout>
  );
}

function FirstRows({ rows, maxRows }: { rows: ReturnType<typeof appRows>; maxRows: number }): ReactNode {
  const columns = appColumns(noop);
  const order = firstOrder(columns);
  const shown = [...orderRows(rows, columns, "", order).subarray(0, maxRows)].flatMap((at, index) => {
    const row = rows[at];
    return row ? [{ key: row.id, index, row }] : [];
  });
  return (
    <TableLayout
      label={messages.applications}
      columns={columns}
      order={order}
      setOrder={noop}
      shown={shown}
      beforePx={0}
      afterPx={(rows.length - shown.length) * rowHeightPx}
      count={rows.length}
    />
  );
}
