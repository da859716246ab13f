import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ClientError, clusterApiPath, type ClusterClient } from "@mesolite/client";
import { type Layout, layoutOf, type MachineConfig, readMachineConfig } from "@mesolite/member-server";
import { type EvacuationResponse, localClients, Systemd, tearDown, withSetupLock } from "@mesolite/member-server/setup";
import { machineDirOf, unregisterMachineContext } from "../contexts/machine-context.ts";
import { planLines, progressLines, reportedApps } from "../drain/evacuation-text.ts";
import { acrossFailover } from "../drain/failover.ts";
import { CommandError } from "../report.ts";
import { confirm, type ConfirmOptions } from "../terminal/confirm.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { print, writeErr } from "../terminal/print.ts";
import { asCommandError } from "./set-up.ts";

export interface LeaveOptions extends ConfirmOptions {
  readonly dir?: string;
  readonly force?: true;
  readonly timeout?: string;
}

const pollIntervalMs = 500;

export async function leave(options: LeaveOptions): Promise<void> {
  const { dir, timeout } = options;
  const timeoutMs = timeout === undefined ? undefined : typedDurationMs(timeout);
  if (timeoutMs && !timeoutMs.ok) throw new CommandError(`--timeout: ${timeoutMs.error}`);
  const layout = layoutOf(machineDirOf(dir));
  const isSetUp = (await readMachineConfig(layout)) !== undefined;
  const run = async (): Promise<void> => {
    const config = await readMachineConfig(layout);
    if (!config) return;
    const isRemoved = config.isRemoved === true || (await removeFromCluster(layout, config, options, timeoutMs?.value));
    const report = (line: string): void => writeErr(`${line}\n`);
    const kept = await tearDown({ layout, config, systemd: new Systemd(), isRemoved, report });
    await print(summary(config, kept, isRemoved));
  };
  if (isSetUp) await withSetupLock(layout, run).catch(asCommandError);
  else await print(`This machine is in no cluster: ${layout.dir} is not set up\n`);
  unregisterMachineContext(layout.dir);
}

/** @returns whether the cluster has removed the machine. Without `force`, a failure is thrown instead. */
async function removeFromCluster(
  layout: Layout,
  config: MachineConfig,
  options: LeaveOptions,
  timeoutMs = Infinity,
): Promise<boolean> {
  const [{ name }, { force }] = [config, options];
  const clients = await localClients(layout, config);
  try {
    if (!clients) throw new CommandError("Its member daemon has never run");
    const { cluster } = clients;
    if (await wasRemoved(cluster, config)) return true;
    if (!force) {
      await cluster.removeMachine(name, { force: true, dryRun: true });
      await evacuate(cluster, name, options, timeoutMs);
    }
    const { warnings } = await cluster.removeMachine(name, { force: true });
    for (const { text } of warnings) writeErr(`Warning: ${text}\n`);
    return true;
  } catch (error) {
    if (!(error instanceof ClientError || error instanceof CommandError)) throw error;
    if (!force)
      throw new CommandError(
        `${name} cannot leave the cluster. ${error.message}\nTo stop it anyway and kill its tasks, add --force`,
      );
    writeErr(`Warning: ${name} is not removed from the cluster. ${error.message}\n`);
    return false;
  }
}

/** The credentials of a removed machine are invalid, so only this endpoint distinguishes it from one with a wrong password. */
async function wasRemoved({ connection }: ClusterClient, { id }: MachineConfig): Promise<boolean> {
  try {
    await connection.get(`${clusterApiPath}/view`, { query: { id } });
    return false;
  } catch (error) {
    if (!(error instanceof ClientError) || error.status === 0) throw error;
    return error.code === "machineRemoved" || error.code === "machineNotFound";
  }
}

/** Waits until Marathon has moved its instances. The removal then kills the tasks of other frameworks. */
async function evacuate({ connection }: ClusterClient, name: string, options: ConfirmOptions, timeoutMs: number): Promise<void> {
  const path = `${clusterApiPath}/machines/${encodeURIComponent(name)}/evacuation`;
  const send = async (method: "GET" | "POST", dryRun?: true) =>
    (await acrossFailover("the cluster", () => connection.request<EvacuationResponse>(method, path, { query: { dryRun } }))).body
      .evacuation;
  const plan = await send("POST", true);
  const lines = plan ? planLines(plan, { gone: true, force: false }) : [];
  if (lines.length > 0) await print(`Marathon's instances on ${name}:\n${lines.map((line) => `  ${line}\n`).join("")}`);
  if (plan?.apps.some(({ method }) => method === "persistentVolume"))
    await confirm(
      "The volumes stay on this machine, but their apps lose access to them. Leave?",
      "Nothing was changed.",
      options,
    );
  const started = await send("POST");
  if (lines.length > 0) await print(`Evacuating ${name}. Ctrl-C stops waiting, and "mesolite undrain ${name}" cancels\n`);
  const deadlineMs = performance.now() + timeoutMs;
  const printed = new Map<string, string>();
  for (let evacuation = started; evacuation && evacuation.remaining > 0; evacuation = await send("GET")) {
    for (const app of reportedApps(evacuation)) {
      const state = `${app.status} ${app.instances}`;
      if (printed.get(app.appId) !== state) for (const line of progressLines(app, undefined)) await print(`  ${line}\n`);
      printed.set(app.appId, state);
    }
    if (performance.now() >= deadlineMs)
      throw new CommandError(
        `Timed out with instances left on it. Run the command again, or cancel with "mesolite undrain ${name}"`,
      );
    await sleep(pollIntervalMs);
  }
}

function summary({ name, role }: MachineConfig, kept: string, isRemoved: boolean): string {
  const volumes = join(kept, "agent", "volumes");
  return [
    isRemoved
      ? `${name} has left the cluster.`
      : `${name} is stopped. If the cluster still exists, run "mesolite cluster remove ${name}" on a master.`,
    `Its data is kept in ${kept}${!isRemoved && role === "master" ? ", including the cluster's keys" : ""}. Delete that directory when you no longer need it.`,
    ...(existsSync(volumes) ? [`Its persistent volumes are in ${volumes}.`] : []),
    "",
  ].join("\n");
}
