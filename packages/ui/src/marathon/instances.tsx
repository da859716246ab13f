import { linkHost, machineName } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { type ReactNode, useMemo } from "react";
import { Since } from "../shared/ago.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { mib, trim } from "../shared/format.ts";
import { StateLabel, type Tone } from "../shared/state-label.tsx";
import type { QueueItem } from "./api.ts";
import type { App, Instance } from "./app.ts";
import { dataText, keepsData } from "./instance-data.ts";
import { KillInstance } from "./kill-instance.tsx";
import { instanceName } from "./instance-name.ts";
import { serviceMessages } from "./services/messages.ts";
import { evacuatedAgents, isBalanced, serviceQuery, type Traffic, trafficByTask } from "./services/service.ts";
import { type Usage, useUsage } from "./usage.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly app: App;
  readonly queued: QueueItem | undefined;
  /** The maximum number of rows. Instances with problems are shown first. */
  readonly maxRows?: number;
}

/** Lists the instances of an app, with one extra row for those that are still waiting to launch. */
export function Instances({ app, queued, maxRows }: Props): ReactNode {
  const hasData = keepsData(app);
  const usage = useUsage(app.tasks ?? []);
  const routing = useRouting(app.id);
  const columns = useMemo(() => columnsOf(app, hasData, usage, routing), [app, hasData, usage, routing]);
  const all = useMemo(() => rowsOf(app, queued), [app, queued]);
  const rows =
    maxRows === undefined || all.length <= maxRows
      ? all
      : all.toSorted((a, b) => attentionRank(a) - attentionRank(b)).slice(0, maxRows);
  const table = (
    <DataTable
      label={listName(app)}
      rows={rows}
      columns={columns}
      rowKey={(row) => row.id}
      initialOrder={{ key: app.pod ? "id" : "since", descending: false }}
      empty={messages.noInstance}
      isFiltered={rows.length < 20}
    />
  );
  if (rows === all) return table;
  return (
    <>
      {table}
      <p>
        <Link to="/apps/$appId" params={{ appId: app.id }} search={{ tab: "instances" }}>
          {app.pod ? messages.allContainers(app.tasks?.length ?? 0) : messages.allInstances(app.tasks?.length ?? 0)}
        </Link>
      </p>
    </>
  );
}

/** Which instances receive traffic, and which are about to be stopped. */
interface Routing {
  readonly isBalanced: boolean;
  readonly traffic: ReadonlyMap<string, Traffic>;
  readonly evacuatedAgents: readonly string[];
}

function useRouting(appId: string): Routing {
  const service = useQuery(serviceQuery(appId)).data;
  const agents = useQuery(evacuatedAgents).data;
  return useMemo(
    () => ({
      isBalanced: service ? isBalanced(service) : false,
      traffic: trafficByTask(service?.endpoints ?? []),
      evacuatedAgents: agents ?? [],
    }),
    [service, agents],
  );
}

/** For a pod, the list shows containers instead of instances. */
export function listName({ pod }: App): string {
  return pod ? messages.containers : messages.instancesTitle;
}

/** Rows with a lower rank need attention more urgently. */
function attentionRank(row: Row): number {
  if (isNext(row)) return 1;
  return row.state !== "TASK_RUNNING" || row.unconfirmedSince !== undefined || healthOf(row) === false ? 0 : 2;
}

/** The `next` row stands for the instances that have no task yet. */
type Row =
  | Instance
  | { readonly id: "next"; readonly count: number; readonly since: string | undefined; readonly isDelayed: boolean };

function isNext(row: Row): row is Extract<Row, { id: "next" }> {
  return row.id === "next";
}

function rowsOf({ tasks = [] }: App, queued: QueueItem | undefined): Row[] {
  if (!queued || queued.count === 0) return [...tasks];
  const { count, since, delay } = queued;
  return [...tasks, { id: "next", count, since, isDelayed: delay.timeLeftSeconds > 0 }];
}

function columnsOf(app: App, hasData: boolean, usage: ReadonlyMap<string, Usage>, routing: Routing): CellColumn<Row>[] {
  return [
    {
      key: "id",
      title: app.pod ? messages.container : messages.instance,
      value: (row) => row.id,
      cell: (row) => (isNext(row) ? <span className="muted">{messages.next}</span> : <Name app={app} instance={row} />),
    },
    {
      key: "state",
      title: messages.state,
      value: (row) => (isNext(row) ? "" : row.state),
      cell: (row) =>
        isNext(row) ? (
          <StateLabel tone="wait">{row.isDelayed ? messages.states.delayed : messages.waitingCount(row.count)}</StateLabel>
        ) : (
          <State instance={row} routing={routing} />
        ),
    },
    {
      key: "host",
      title: messages.address,
      value: (row) => (isNext(row) ? "" : machineName(row.host)),
      cell: (row) =>
        isNext(row) ? (
          <span className="muted">–</span>
        ) : (
          <Endpoints instance={row} address={routing.traffic.get(row.id)?.address} />
        ),
    },
    ...(routing.isBalanced
      ? [
          {
            key: "traffic",
            title: serviceMessages.traffic,
            isOptional: true,
            value: (row: Row) => trafficText(routing.traffic.get(row.id)),
          },
        ]
      : []),
    ...(hasData
      ? [{ key: "data", title: messages.data, isOptional: true, value: (row: Row) => (isNext(row) ? "" : dataText(row)) }]
      : []),
    ...(app.healthChecks?.length
      ? [{ key: "health", title: messages.health, isOptional: true, value: healthText, cell: (row: Row) => <Health row={row} /> }]
      : []),
    // Agents only measure the usage of a pod instance as a whole.
    ...(app.pod ? [] : usageColumns(usage)),
    {
      key: "since",
      title: messages.since,
      isOptional: true,
      value: (row) => (isNext(row) ? Infinity : sinceMs(row)), // Waiting instances sort last.
      cell: (row) => (Number.isFinite(sinceMs(row)) ? <span className="muted">{<Since atMs={sinceMs(row)} />}</span> : ""),
    },
    {
      key: "kill",
      title: messages.actions,
      actions: true,
      isOptional: true,
      value: () => "",
      cell: (row) => !isNext(row) && <KillInstance app={app} instance={row} isSmall />,
    },
  ];
}

function trafficText(traffic: Traffic | undefined): string {
  if (traffic === undefined) return "";
  return traffic.share > 0
    ? serviceMessages.share(Number((100 * traffic.share).toPrecision(3)))
    : serviceMessages.noTraffic[traffic.state];
}

function usageColumns(usage: ReadonlyMap<string, Usage>): CellColumn<Row>[] {
  const optional = { isOptional: true, numeric: true };
  return [
    {
      key: "cpu",
      title: messages.cpuUsed,
      ...optional,
      value: (row) => usage.get(row.id)?.cpus ?? 0,
      cell: (row) => shown(usage.get(row.id)?.cpus, trim),
    },
    {
      key: "mem",
      title: messages.memoryUsed,
      ...optional,
      value: (row) => usage.get(row.id)?.memMiB ?? 0,
      cell: (row) => shown(usage.get(row.id)?.memMiB, mib),
    },
  ];
}

function shown(value: number | undefined, format: (value: number) => string): string {
  return value === undefined ? "" : format(value);
}

function sinceMs(row: Row): number {
  const time = isNext(row) ? row.since : (row.startedAt ?? row.stagedAt);
  return time === undefined ? Infinity : Date.parse(time);
}

/** Links to the log and the files. The link includes the agent id, so that it still works after the instance has terminated. */
function Name({ app, instance }: { app: App; instance: Instance }): ReactNode {
  const { id, slaveId, version, container } = instance;
  const name = instanceName(id);
  const [start, , attempt] = name.split(".");
  const shownName = container ? (
    <>
      {start}.<b>{container.name}</b>.{attempt}
    </>
  ) : (
    name
  );
  const isOld = version !== undefined && version < (app.versionInfo?.lastConfigChangeAt ?? "");
  return (
    <span className="mono" title={id}>
      {slaveId === undefined ? (
        shownName
      ) : (
        <Link
          className="link"
          to="/apps/$appId/instances/$taskId"
          params={{ appId: app.id, taskId: id }}
          search={{ agent: slaveId }}
          aria-label={messages.filesOf(name)}
        >
          {shownName}
        </Link>
      )}
      {isOld && <span className="old-version">{messages.oldVersion}</span>}
    </span>
  );
}

const taskTones: Readonly<Record<string, Tone>> = {
  TASK_RUNNING: "ok",
  TASK_STAGING: "busy",
  TASK_STARTING: "busy",
  TASK_KILLING: "idle",
  TASK_FINISHED: "idle",
  TASK_KILLED: "idle",
};

/** Shows the state, with the reason if the instance is unhealthy, throttled or about to be stopped. */
function State({ instance, routing }: { instance: Instance; routing: Routing }): ReactNode {
  const why =
    instance.healthCheckResults?.find((result) => !result.alive)?.lastFailureCause ?? instance.heldBack ?? instance.message;
  const isUnhealthy = healthOf(instance) === false;
  const evacuation = routing.evacuatedAgents.includes(instance.slaveId ?? "") && (
    <div className="why-task">{serviceMessages.evacuatingNote}</div>
  );
  if (instance.unconfirmedSince !== undefined)
    return (
      <>
        <StateLabel tone="wait">{messages.states.unconfirmed}</StateLabel>
        <div className="why-task">{messages.agentMissing}</div>
      </>
    );
  if (instance.state === "TASK_RUNNING" && routing.traffic.get(instance.id)?.state === "draining")
    return (
      <>
        <StateLabel tone="busy">{serviceMessages.draining}</StateLabel>
        <div className="why-task">{serviceMessages.drainingNote}</div>
        {evacuation}
      </>
    );
  return (
    <>
      <StateLabel tone={isUnhealthy ? "bad" : (taskTones[instance.state] ?? "bad")}>
        {isUnhealthy ? messages.states.unhealthy : (messages.taskStates[instance.state] ?? instance.state)}
      </StateLabel>
      {why && <div className="why-task">{why}</div>}
      {evacuation}
    </>
  );
}

/** Returns undefined if there is no health check result yet, or if the result may be stale. */
function healthOf({ healthCheckResults = [], unconfirmedSince }: Instance): boolean | undefined {
  return healthCheckResults.length === 0 || unconfirmedSince !== undefined
    ? undefined
    : healthCheckResults.every((result) => result.alive);
}

function healthText(row: Row): string {
  const health = isNext(row) ? undefined : healthOf(row);
  return health === undefined ? "" : health ? messages.healthy : messages.unhealthy;
}

function Health({ row }: { row: Row }): ReactNode {
  const word = healthText(row);
  if (word === "")
    return isNext(row) || row.healthCheckResults === undefined || row.unconfirmedSince !== undefined ? (
      ""
    ) : (
      <span className="muted">{messages.notPassed}</span>
    );
  return <span className={word === messages.healthy ? "ok" : "bad"}>{word}</span>;
}

function Endpoints({ instance, address }: { instance: Instance; address: string | undefined }): ReactNode {
  const { host, ports = [] } = instance;
  const linked = linkHost(host, location.hostname);
  return (
    <span className="endpoints mono">
      {(ports.length === 0 || machineName(host) !== host) && <span>{machineName(host)}</span>}
      {ports.map((port) => (
        <a key={port} href={`http://${linked}:${port}`} target="_blank" rel="noreferrer">
          {linked}:{port}
        </a>
      ))}
      {address && (
        <span className="muted" title={serviceMessages.containerAddress}>
          {address}
        </span>
      )}
    </span>
  );
}
