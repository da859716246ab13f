import { findMachine, machineName } from "@mesolite/client";
import { NumberInput, Textarea, TextInput } from "@mantine/core";
import { type ReactNode, useMemo, useState } from "react";
import { Ago } from "../shared/ago.tsx";
import { DataTable } from "../shared/data-table.tsx";
import type { CellColumn } from "../shared/table-layout.tsx";
import { span } from "../shared/format.ts";
import { locale } from "../shared/language.ts";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { useRequest } from "../shared/use-request.ts";
import type { Cluster, Machine } from "./cluster/cluster.ts";
import { tasksByAgent } from "./cluster/summary.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { Loading } from "./loading.tsx";
import { changeSchedule, type MachineId, withoutMachines, withWindow } from "./maintenance-schedule.ts";
import { sendCalls } from "./operator-call.ts";
import { type Permission, PermissionButton, useMissingPermission } from "./permissions.tsx";
import { messages } from "./messages.ts";

type Act = "takeDown" | "bringUp" | "remove";

/**
 * The permissions needed to change the maintenance schedule. Read permission is included because the schedule is replaced as a
 * whole: a user who cannot read it would erase the windows that others have scheduled.
 */
const replaces: readonly Permission[] = ["update_maintenance_schedules", "get_maintenance_schedules"];
const permissions: Readonly<Record<Act, readonly Permission[]>> = {
  takeDown: ["start_maintenances"],
  bringUp: ["stop_maintenances"],
  remove: replaces,
};

/** Lists the machines that are scheduled for maintenance or are down. */
export function MaintenancePage(): ReactNode {
  const { cluster } = useCluster();
  const [isPlanning, setIsPlanning] = useState(false);
  const hidden = useMissingPermission(["get_maintenance_schedules"]);
  const [pending, setPending] = useState<{ readonly act: Act; readonly machine: Machine }>();
  const columns = useMemo(() => columnsWith((act, machine) => setPending({ act, machine })), []);
  return (
    <>
      <div className="bar">
        <h1>{messages.maintenance}</h1>
        <span className="push" />
        <PermissionButton needs={replaces} look="main" onClick={() => setIsPlanning(true)}>
          {messages.plan}
        </PermissionButton>
      </div>
      <p className="hint">{messages.maintenanceHint}</p>
      <Loading>
        <DataTable
          label={messages.maintenance}
          rows={cluster.machines}
          columns={columns}
          rowKey={keyOf}
          initialOrder={{ key: "start", descending: false }}
          empty={hidden ?? messages.noMaintenance}
        />
      </Loading>
      {isPlanning && <PlanWindow close={() => setIsPlanning(false)} />}
      {pending && <ConfirmAction {...pending} cluster={cluster} close={() => setPending(undefined)} />}
    </>
  );
}

function keyOf({ host, ip }: Machine): string {
  return `${host}/${ip}`;
}

function nameOf({ host, ip }: Machine): string {
  return machineName(host || ip);
}

const dateTime = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" });

function columnsWith(select: (act: Act, machine: Machine) => void): readonly CellColumn<Machine>[] {
  return [
    { key: "name", title: messages.machine, value: nameOf, cell: (machine) => <b>{nameOf(machine)}</b> },
    {
      key: "state",
      title: messages.state,
      width: "116px",
      value: ({ mode }) => mode,
      cell: ({ mode }) =>
        mode === "DOWN" ? (
          <StateLabel tone="idle">{messages.down}</StateLabel>
        ) : (
          <StateLabel tone="wait">{messages.planned}</StateLabel>
        ),
    },
    {
      key: "start",
      title: messages.start,
      width: "24%",
      isOptional: true,
      value: ({ startMs }) => startMs,
      cell: ({ startMs }) => (startMs > Date.now() ? dateTime.format(startMs) : <Ago atMs={startMs} />),
    },
    {
      key: "duration",
      title: messages.duration,
      width: "20%",
      isOptional: true,
      value: ({ durationMs }) => durationMs,
      cell: ({ durationMs }) => (durationMs > 0 ? span(durationMs) : messages.indefinite),
    },
    {
      key: "acts",
      title: messages.edit,
      width: "190px",
      actions: true,
      value: () => "",
      cell: (machine) => (
        <span className="choices acts">
          {machine.mode === "DOWN" ? (
            <Act select={select} act="bringUp" machine={machine} />
          ) : (
            <>
              <Act select={select} act="remove" machine={machine} />
              <Act select={select} act="takeDown" machine={machine} />
            </>
          )}
        </span>
      ),
    },
  ];
}

function Act({ select, act, machine }: { select: (act: Act, machine: Machine) => void; act: Act; machine: Machine }): ReactNode {
  return (
    <PermissionButton
      needs={permissions[act]}
      isSmall
      aria-label={`${messages[act]}: ${nameOf(machine)}`}
      onClick={() => select(act, machine)}
    >
      {messages[act]}
    </PermissionButton>
  );
}

interface ConfirmActionProps {
  readonly act: Act;
  readonly machine: Machine;
  readonly cluster: Cluster;
  readonly close: () => void;
}

function ConfirmAction({ act, machine, cluster, close }: ConfirmActionProps): ReactNode {
  const { run, isPending, error } = useRequest(() => perform(act, machine), close);
  const tasks = tasksOn(cluster, machine);
  const name = nameOf(machine);
  const { title, what } = {
    takeDown: { title: messages.takeDownTitle(name), what: messages.takeDownWhat(tasks) },
    bringUp: { title: messages.bringUpTitle(name), what: messages.bringUpWhat },
    remove: { title: messages.removeTitle(name), what: messages.removeWhat },
  }[act];
  return (
    <PlanDialog
      title={title}
      confirm={messages[act]}
      isDanger={act === "takeDown" && tasks > 0}
      isPending={isPending}
      error={error}
      run={run}
      close={close}
    >
      {what}
    </PlanDialog>
  );
}

function tasksOn(cluster: Cluster, { host }: Machine): number {
  const byAgent = tasksByAgent(cluster);
  const agents = [...cluster.agents.values()].filter((agent) => agent.hostname.toLowerCase() === host.toLowerCase());
  return agents.reduce((sum, { id }) => sum + (byAgent.get(id)?.length ?? 0), 0);
}

function perform(act: Act, { host, ip }: Machine): Promise<void> {
  const machines = [{ ...(host ? { hostname: host } : {}), ...(ip ? { ip } : {}) }];
  if (act === "takeDown") return sendCalls([{ type: "START_MAINTENANCE", start_maintenance: { machines } }]);
  if (act === "bringUp") return sendCalls([{ type: "STOP_MAINTENANCE", stop_maintenance: { machines } }]);
  const isRemoved = (id: MachineId): boolean => (id.hostname ?? "").toLowerCase() === host.toLowerCase() && (id.ip ?? "") === ip;
  return changeSchedule((windows) => withoutMachines(windows, isRemoved));
}

/**
 * The default time until a new maintenance window starts, which is long enough for frameworks to move their tasks off a busy
 * machine.
 */
const defaultLeadMs = 3_600_000;

function PlanWindow({ close }: { close: () => void }): ReactNode {
  const [hosts, setHosts] = useState("");
  const [start, setStart] = useState(() => localInput(Date.now() + defaultLeadMs));
  const [minutes, setMinutes] = useState<number | string>(60);
  const { run, isPending, error } = useRequest(() => {
    const names = (hosts.match(/\S+/g) ?? []).map((name) => findMachine("name", name)?.ip ?? name);
    const unavailability = {
      start: { nanoseconds: new Date(start).getTime() * 1e6 },
      ...(minutes !== "" && { duration: { nanoseconds: Math.round(Number(minutes) * 60e9) } }),
    };
    return changeSchedule((windows) => withWindow(windows, names, unavailability));
  }, close);
  return (
    <PlanDialog title={messages.plan} confirm={messages.plan} isPending={isPending} error={error} run={run} close={close}>
      <div className="form">
        <p className="muted">{messages.planWhat}</p>
        <Textarea
          label={messages.machines}
          autosize
          minRows={3}
          required
          value={hosts}
          onChange={(event) => setHosts(event.currentTarget.value)}
        />
        <TextInput
          label={messages.start}
          type="datetime-local"
          required
          value={start}
          onChange={(event) => setStart(event.currentTarget.value)}
        />
        <NumberInput label={messages.minutes} min={1} value={minutes} onChange={setMinutes} />
      </div>
    </PlanDialog>
  );
}

/** Formats a time for `<input type="datetime-local">`. */
function localInput(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().slice(0, 16);
}
