import { join } from "node:path";
import type { MachineEvacuation } from "@mesolite/api";
import { ClientError, type ClusterClient } from "@mesolite/client";
import { type Layout, layoutOf, type MachineConfig, readMachineConfig, localClients, Systemd } from "@mesolite/member-server";
import { observeBeforeLeaving, otherMachines, tearDown, volumeDirs, withSetupLock } from "@mesolite/machine-setup";
import { localLeaveReason } from "@mesolite/membership";
import { machineDirOf, unregisterMachineContext } from "../contexts/machine-context.ts";
import { type DataOptions, offerDataOptions, requireMovable } from "../drain/data-options.ts";
import { abandonsData, lostDataAdvice, planLines, remainingText } from "../drain/evacuation-text.ts";
import { acrossFailover } from "../drain/failover.ts";
import { watchEvacuation } from "../drain/watch-evacuation.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { asCommandError } from "./as-command-error.ts";
import { forceLines, type Outcome, resetLines, summaryLines, volumeLines } from "./leave-text.ts";

export interface LeaveOptions extends ConfirmOptions, DataOptions {
  readonly dir?: string;
  readonly force?: true;
  readonly timeout?: string;
}

interface Machine {
  readonly layout: Layout;
  readonly config: MachineConfig;
}

interface Departure {
  readonly outcome: Outcome;
  /** The disks outside the machine's directory that have persistent volumes. */
  readonly volumeDisks?: readonly string[] | undefined;
}

const removed: Outcome = { kind: "removed" };

export async function leave(options: LeaveOptions): Promise<void> {
  const { dir, timeout } = options;
  const timeoutMs = timeout === undefined ? undefined : typedDurationMs(timeout);
  if (timeoutMs && !timeoutMs.ok) throw new CommandError(`--timeout: ${timeoutMs.error}`);
  if (options.force && (options.moveVolumes || options.leaveData))
    throw new CommandError("--force moves nothing, so it cannot be combined with --move-volumes or --leave-data");
  const layout = layoutOf(machineDirOf(dir));
  const isSetUp = (await readMachineConfig(layout)) !== undefined;
  const run = async (): Promise<void> => {
    const config = await readMachineConfig(layout);
    if (!config) return;
    const machine = { layout, config };
    const { outcome, volumeDisks = [] } = await depart(machine, options, timeoutMs?.value);
    const report = (line: string): void => writeErr(`${line}\n`);
    const kept = await withProgress(`Stopping the tasks and daemons of ${config.name}`, () =>
      tearDown({
        ...machine,
        systemd: new Systemd(),
        isRemoved: outcome.kind === "removed",

        report,
      }),
    );
    await printLines(summaryLines(config, outcome, kept, [...volumeDirs(join(kept, "agent")), ...volumeDisks]));
  };
  if (isSetUp) await withSetupLock(layout, run).catch(asCommandError);
  else await print(`This machine is in no cluster: ${layout.dir} is not set up\n`);
  unregisterMachineContext(layout.dir);
}

async function depart(machine: Machine, options: LeaveOptions, timeoutMs: number | undefined): Promise<Departure> {
  const { layout, config } = machine;
  if (config.isRemoved) return { outcome: removed };
  const reason = localLeaveReason(await observeBeforeLeaving(layout, config));
  if (reason === undefined) return options.force ? leaveByForce(machine, options) : leaveGracefully(machine, options, timeoutMs);
  const volumes = volumeDirs(layout.workDir("agent"));
  await printLines(resetLines(config, reason, volumes));
  if (options.moveVolumes) throw new CommandError("Volumes cannot move off this machine. Nothing was changed");
  if (reason === "otherAddress" || volumes.length > 0)
    await requireConfirmation("Reset this machine?", "Nothing was changed.", options);
  return { outcome: { kind: "reset", reason } };
}

async function leaveGracefully(machine: Machine, options: LeaveOptions, timeoutMs: number | undefined): Promise<Departure> {
  const { layout, config } = machine;
  const { name } = config;
  const refuse = (advice: string) => (error: unknown) => {
    const lines = [
      `${name} cannot leave the cluster. ${reasonOf(error)}`,
      `To stop it anyway, kill its tasks and lose its volumes, use --force`,
    ];
    throw new CommandError(lines.join("\n") + advice);
  };
  const cluster = await checkRemoval(machine).catch(refuse(""));
  if (!cluster) return { outcome: removed };
  const showPlan = async (chosen: DataOptions): Promise<MachineEvacuation> => {
    const dryRun = await acrossFailover("the cluster", () => startEvacuation(cluster, name, chosen, true)).catch(refuse(""));
    const unregistered = `The agent of ${name} is not registered, so its tasks cannot be moved, and it may have volumes on other disks.`;
    await printLines(dryRun.evacuation ? planLines(name, dryRun.evacuation, { gone: true, force: false }) : [unregistered]);
    return dryRun;
  };
  const first = await showPlan(options);
  const chosen = first.evacuation && (await offerDataOptions(first.evacuation, options, !options.yes));
  const { evacuation: plan, volumeDisks = [] } = chosen ? await showPlan(chosen) : first;
  const { leaveData, moveVolumes = plan?.options?.moveVolumes || undefined } = chosen ?? options;
  if (plan) requireMovable(plan);
  else if (moveVolumes) throw new CommandError("Volumes can move only while the agent runs. Nothing was changed");
  const moving = plan?.volumes?.filter(({ status }) => status === "waiting" || status === "moving") ?? [];
  const volumes = [
    ...volumeDirs(layout.workDir("agent")).filter((dir) => !moving.some(({ id }) => dir.includes(id))),
    ...volumeDisks,
  ];
  await printLines(volumeLines(volumes, moveVolumes));
  if (volumes.length > 0 || !plan || abandonsData(plan)) await confirmLeave(options);
  if (plan && plan.remaining > 0)
    await print(`Evacuating ${name}. Ctrl-C stops waiting, and "mesolite undrain ${name}" cancels\n`);
  await evacuate(cluster, name, { moveVolumes, leaveData }, timeoutMs)
    .then(() => remove(cluster, config))
    .catch(refuse(`. To let it run tasks again, run "mesolite undrain ${name}"`));
  return { outcome: removed, volumeDisks };
}

async function leaveByForce(machine: Machine, options: ConfirmOptions): Promise<Departure> {
  const { layout, config } = machine;
  let expected: Outcome = removed;
  let cluster: ClusterClient | undefined;
  try {
    cluster = await checkRemoval(machine);
    if (!cluster) return { outcome: removed };
  } catch (error) {
    expected = await outcomeWithoutRemoval(machine, reasonOf(error));
  }
  const plan = cluster && (await startEvacuation(cluster, config.name, {}, true).catch((error) => void reasonOf(error)));
  const { volumeDisks = [] } = plan ?? {};
  await printLines([...forceLines(config, expected), ...volumeLines([...volumeDirs(layout.workDir("agent")), ...volumeDisks])]);
  if (plan?.evacuation?.volumes?.some(({ status }) => status !== "retained")) await printLines([lostDataAdvice]);
  await confirmLeave(options);
  if (!cluster) return { outcome: expected };
  try {
    await remove(cluster, config);
    return { outcome: removed, volumeDisks };
  } catch (error) {
    const reason = reasonOf(error);
    writeErr(`Warning: ${config.name} is not removed from the cluster. ${reason}\n`);
    return { outcome: { kind: "notRemoved", reason }, volumeDisks };
  }
}

/** The copy of the state also identifies a last master whose daemons are not running. */
async function outcomeWithoutRemoval({ layout, config }: Machine, reason: string): Promise<Outcome> {
  const others = await otherMachines(layout, config);
  return !others || others.some(({ role, state }) => role === "master" && state === "member")
    ? { kind: "notRemoved", reason }
    : { kind: "lastMaster", others: others.map(({ name }) => name) };
}

function confirmLeave(options: ConfirmOptions): Promise<void> {
  return requireConfirmation("Leave the cluster?", "Nothing was changed.", options);
}

/** @throws the error itself if it is a bug */
function reasonOf(error: unknown): string {
  if (error instanceof ClientError || error instanceof CommandError) return error.message;
  throw error;
}

/**
 * Checks that the cluster would remove the machine.
 * @returns undefined if the cluster has already removed it
 */
async function checkRemoval({ layout, config }: Machine): Promise<ClusterClient | undefined> {
  const cluster = (await localClients(layout, config))?.cluster;
  if (!cluster) throw new CommandError("Its member daemon has never run");
  if (await wasRemoved(cluster, config)) return undefined;
  await cluster.removeMachine(config.name, { force: true, dryRun: true });
  return cluster;
}

async function remove(cluster: ClusterClient, config: MachineConfig): Promise<void> {
  try {
    const { warnings } = await withProgress(`Removing ${config.name} from the cluster`, () =>
      cluster.removeMachine(config.name, { force: true }),
    );
    for (const { text } of warnings) writeErr(`Warning: ${text}\n`);
  } catch (error) {
    // The response can be lost although the removal was applied, especially if this machine's daemon has handled the request.
    if (!(await wasRemoved(cluster, config).catch(() => false))) throw error;
  }
}

/** The credentials of a removed machine are invalid, so only this endpoint distinguishes it from one with a wrong password. */
async function wasRemoved(cluster: ClusterClient, { id, ip, zookeeperId }: MachineConfig): Promise<boolean> {
  try {
    await cluster.call("GET /view", { query: { id, ip, zookeeperId } });
    return false;
  } catch (error) {
    if (!(error instanceof ClientError) || error.status === 0) throw error;
    // This is no proof of a removal, because a master without a quorum may have missed the machine's join.
    if (error.code === "machineNotFound") throw new CommandError(`${error.server} does not know this machine`);
    if (error.code === "machineMoved" || error.code === "machineDropped") throw error;
    return error.code === "machineRemoved";
  }
}

function startEvacuation(
  cluster: ClusterClient,
  name: string,
  { moveVolumes, leaveData }: DataOptions,
  dryRun?: true,
): Promise<MachineEvacuation> {
  return cluster.call("POST /machines/{name}/evacuation", { params: { name }, query: { dryRun, moveVolumes, leaveData } });
}

/** Waits until Marathon has moved its instances and volumes. The removal then kills the tasks of other frameworks. */
async function evacuate(cluster: ClusterClient, name: string, data: DataOptions, timeoutMs: number | undefined): Promise<void> {
  await acrossFailover("the cluster", () => startEvacuation(cluster, name, data));
  await watchEvacuation({
    host: name,
    timeoutMs,
    read: async () => {
      const { evacuation } = await acrossFailover("the cluster", () =>
        cluster.call("GET /machines/{name}/evacuation", { params: { name } }),
      );
      if (data.moveVolumes && !evacuation?.options?.moveVolumes) {
        const why = evacuation ? "Marathon has stopped moving its volumes" : "Its agent was lost before all volumes had moved";
        throw new CommandError(`${why}. Run the command again`);
      }
      return evacuation?.remaining === 0 && evacuation.step !== "cancelling" ? undefined : evacuation;
    },
    onTimeout: (evacuation) =>
      Promise.reject(new CommandError(`It still has ${remainingText(evacuation)} after --timeout. Run the command again`)),
  });
}

function printLines(lines: readonly string[]): Promise<void> {
  return print(lines.map((line) => `${line}\n`).join(""));
}
