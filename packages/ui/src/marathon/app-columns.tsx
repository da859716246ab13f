import type { ReactNode } from "react";
import { Since } from "../shared/ago.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { mib, trim } from "../shared/format.ts";
import { usedText } from "../shared/measured-usage.tsx";
import { Needles } from "../shared/needles.tsx";
import { PlainLink } from "../shared/plain-link.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { Name } from "../shared/name.tsx";
import type { AppRow } from "./app-rows.ts";
import { toneOfState } from "./app-state.ts";
import { RowMenu } from "./row-menu.tsx";
import { messages } from "./messages.ts";

/**
 * The columns of the app list.
 * @param toggle expands or collapses a group in the tree view
 */
export function appColumns(toggle: (group: string) => void): CellColumn<AppRow>[] {
  return [
    { key: "id", title: messages.application, value: (row) => row.id, cell: (row) => <RowName row={row} toggle={toggle} /> },
    {
      key: "state",
      title: messages.state,
      width: "140px",
      value: (row) => messages.states[row.state],
      cell: (row) => <State row={row} />,
    },
    {
      key: "instances",
      title: messages.instancesTitle,
      width: "17%",
      value: (row) => row.running,
      cell: (row) => <Instances row={row} />,
    },
    {
      key: "cpus",
      title: messages.cpuAllocated,
      width: "84px",
      numeric: true,
      isOptional: true,
      value: (row) => row.cpus,
      cell: (row) => trim(row.cpus),
    },
    {
      key: "cpusUsed",
      title: messages.cpuUsed,
      width: "68px",
      numeric: true,
      isOptional: true,
      value: ({ used }) => used?.cpus ?? -1,
      cell: ({ used }) => usedText("cpus", used?.cpus),
    },
    {
      key: "mem",
      title: messages.memoryAllocated,
      width: "98px",
      numeric: true,
      isOptional: true,
      value: (row) => row.memMiB,
      cell: (row) => (row.memMiB === 0 ? "0" : mib(row.memMiB)),
    },
    {
      key: "memUsed",
      title: messages.memoryUsed,
      width: "92px",
      numeric: true,
      isOptional: true,
      value: ({ used }) => used?.memMiB ?? -1,
      cell: ({ used }) => usedText("MiB", used?.memMiB),
    },
    {
      key: "changed",
      title: messages.changed,
      width: "90px",
      isOptional: true,
      value: (row) => row.changedMs,
      cell: (row) => (row.changedMs === 0 ? "" : <span className="muted">{<Since atMs={row.changedMs} />}</span>),
    },
    {
      key: "menu",
      title: messages.actions,
      width: "56px",
      actions: true,
      isOptional: true,
      value: () => "",
      cell: ({ app }) => app && <RowMenu app={app} />,
    },
  ];
}

function RowName({ row, toggle }: { row: AppRow; toggle: (group: string) => void }): ReactNode {
  const indent = { paddingLeft: row.depth * 18 };
  if (row.app)
    return (
      <PlainLink to="/apps/$appId" params={{ appId: row.id }} style={indent} className="app-name">
        <span className="faint">
          <Name text={row.prefix} />
        </span>
        {row.prefix !== "" && <wbr />}
        <b>
          <Name text={row.name} />
        </b>
        {row.app.pod && <span className="faint"> {messages.pod}</span>}
      </PlainLink>
    );
  return (
    <button type="button" className="group-name" style={indent} aria-expanded={row.isOpen} onClick={() => toggle(row.id)}>
      <span aria-hidden>{row.isOpen ? "▾" : "▸"}</span> <Name text={row.name} /> <span className="faint">{row.size}</span>
    </button>
  );
}

function State({ row: { state, app } }: { row: AppRow }): ReactNode {
  return (
    <>
      <StateLabel tone={toneOfState[state]}>{messages.states[state]}</StateLabel>
      {state === "crashing" && app?.restarts && <div className="why-task">{messages.restarts(app.restarts.count)}</div>}
      {state === "deploying" && app?.rollout === "paused" && <div className="why-task">{messages.awaitsPromotion}</div>}
    </>
  );
}

function Instances({ row }: { row: AppRow }): ReactNode {
  if (row.wanted === 0 && row.running === 0) return <span className="muted">0</span>;
  const label = messages.runningOf(row.running, row.wanted);
  return (
    <span className="instances">
      <Needles runs={row.runs} label={label} />
      <span className="muted">
        {row.running}/{row.wanted}
      </span>
    </span>
  );
}
