/** The detailed view of one app or pod. */
import type { App, AppSummary, PodStatus } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import { withMachineField, withMachineNames, withPublicAddresses } from "@mesolite/client";
import { hasEnded, plainState } from "../cluster/master-tasks.ts";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { shortId } from "../cluster/task.ts";
import { CommandError } from "../report.ts";
import { machineColumn } from "../terminal/columns.ts";
import { fieldLines, type Listing, sections, table } from "../terminal/listing.ts";
import { agoText, stateText } from "./app-table.ts";
import { placeCells } from "../ps/task-table.ts";

/** A task of an app, or a container of a pod instance. */
interface AppTask {
  readonly id: string;
  readonly state: string;
  readonly health?: "healthy" | "unhealthy" | "unknown" | undefined;
  readonly host?: string | undefined;
  readonly ports: readonly number[];
  readonly since?: string | undefined;
  readonly version?: string | undefined;
}

interface Details {
  /** The labelled parts of the definition. */
  readonly settings: Readonly<Record<string, string | undefined>>;
  readonly tasks: readonly AppTask[];
  readonly lastFailure: { readonly at: string; readonly message: string } | undefined;
}

export async function appDetails(summary: AppSummary, marathon: string): Promise<Listing> {
  const { id, kind, running, instances, restarts, cpus, mem, version, reason } = summary;
  const client = marathonAt(marathon);
  const [details, service] = await Promise.all([
    optional(kind === "pod" ? client.pods.status(id).then(detailsOfPod) : client.apps.get(id).then(detailsOfApp)),
    bestEffort(client.services.get(id)),
  ]);
  if (!details) throw new CommandError(`${id} has been removed`);
  const { settings, tasks, lastFailure } = details;
  const served = (status = service): string[] =>
    status?.addresses.filter(({ unserved }) => !unserved).map(({ address }) => address) ?? [];
  const addresses = served();
  const needsDiagnosis = reason !== undefined || (service?.problems.length ?? 0) > 0;
  const text = (width: number, nowMs: number): string =>
    sections(
      fieldLines({
        [kind === "pod" ? "Pod" : "App"]: id,
        State: stateText(summary),
        Reason: reason && withMachineNames(reason),
        Instances: `${running} of ${instances} running`,
        Restarts: String(restarts),
        "Last failure":
          lastFailure && `${agoText(lastFailure.at, nowMs)}: ${withMachineNames(lastFailure.message).split("\n\n", 1)[0]}`,
        Version: `${version} (${agoText(version, nowMs)})`,
        Resources: `${cpus} ${cpus === 1 ? "CPU" : "CPUs"} and ${mem} MiB of memory for each instance`,
        ...settings,
        Addresses: served(service && withPublicAddresses(service)).join(" "),
      }),
      table(
        ["TASK", "STATE", "FOR", "HEALTH", ...machineColumn("MACHINE"), "ADDRESS", "VERSION"],
        tasks.map((task) => cellsOf(task, nowMs)),
        width,
      ),
      needsDiagnosis ? `Run "mesolite explain ${id}" for all causes and suggested fixes.\n` : "",
    );
  return {
    json: [{ ...summary, addresses, lastFailure, taskList: tasks.map(withMachineField) }],
    text: (width) => text(width, Date.now()),
  };
}

function cellsOf({ id, state, since, health, host = "-", ports, version = "-" }: AppTask, nowMs: number): string[] {
  const age = since === undefined || hasEnded(state) ? "-" : spanText(Math.max(0, nowMs - Date.parse(since)));
  return [shortId({ id }), state, age, health ?? "-", ...placeCells(host, ports), version];
}

function autoscaleText(autoscale: App["autoscale"]): string | undefined {
  if (!autoscale) return undefined;
  const { minInstances, maxInstances, cpuPercent, memPercent, requestsPerSecond } = autoscale;
  const targets = [
    cpuPercent && `${cpuPercent}% CPU`,
    memPercent && `${memPercent}% memory`,
    requestsPerSecond && `${requestsPerSecond} requests per second`,
  ];
  return `${minInstances} to ${maxInstances} instances, with a target of ${targets.filter(Boolean).join(" and ")}`;
}

function labelsText(labels: Readonly<Record<string, string>> = {}): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join(" ");
}

function detailsOfApp(app: App): Details {
  const { container, cmd, args, role, labels, constraints = [], healthChecks = [], dependencies = [], tasks = [] } = app;
  const failure = app.lastTaskFailure;
  return {
    settings: {
      Autoscaling: autoscaleText(app.autoscale),
      Image: container?.docker?.image,
      Command: cmd ?? args?.join(" "),
      Role: role,
      Constraints: constraints.map((constraint) => constraint.join(" ")).join(", "),
      "Health checks": healthChecks
        .map(({ protocol, path, command, intervalSeconds }) =>
          [protocol, path ?? command?.value ?? [], `every ${intervalSeconds} s`].flat().join(" "),
        )
        .join(", "),
      "Depends on": dependencies.join(", "),
      Labels: labelsText(labels),
    },
    tasks: tasks.map(({ id, state, unconfirmedSince, healthCheckResults, host, ports, startedAt, stagedAt, version }) => {
      const results = healthCheckResults.map(({ alive }) => alive);
      return {
        id,
        state: unconfirmedSince === undefined ? plainState(state) : "unconfirmed",
        health: healthChecks.length > 0 && state === "TASK_RUNNING" ? healthOf(results) : undefined,
        host,
        ports,
        since: unconfirmedSince ?? startedAt ?? stagedAt,
        version,
      };
    }),
    lastFailure: failure && { at: failure.timestamp, message: failure.message },
  };
}

function healthOf(results: readonly boolean[]): AppTask["health"] {
  if (results.length === 0) return "unknown";
  return results.includes(false) ? "unhealthy" : "healthy";
}

function detailsOfPod({ spec, instances, terminationHistory: [failure] }: PodStatus): Details {
  return {
    settings: {
      Autoscaling: autoscaleText(spec.autoscale),
      Containers: spec.containers.map(({ name, image }) => (image ? `${name} (${image.id})` : name)).join(", "),
      Role: spec.role,
      Constraints: spec.scheduling.placement.constraints
        .map(({ fieldName, operator, value = "" }) => `${fieldName} ${operator} ${value}`.trimEnd())
        .join(", "),
      Labels: labelsText(spec.labels),
    },
    tasks: instances.flatMap(({ containers, agentHostname, unconfirmedSince, specReference }) =>
      containers.map(({ containerId, status, statusSince, conditions, endpoints }) => {
        const reported = conditions.filter(({ reason }) => reason === "health-reported-by-mesos");
        return {
          id: containerId,
          state: unconfirmedSince === undefined ? plainState(status) : "unconfirmed",
          health: conditions.length > 0 ? healthOf(reported.map(({ value }) => value === "true")) : undefined,
          host: agentHostname,
          ports: endpoints.flatMap(({ allocatedHostPort }) => allocatedHostPort ?? []),
          since: unconfirmedSince ?? statusSince,
          version: specReference.split("/").at(-1),
        };
      }),
    ),
    lastFailure: failure && { at: failure.terminatedAt, message: failure.message },
  };
}
