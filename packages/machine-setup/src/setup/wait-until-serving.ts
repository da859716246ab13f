import { setTimeout as sleep } from "node:timers/promises";
import type { ComponentStatus } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { ClientError } from "@mesolite/client";
import { StartError } from "@mesolite/runtime";
import {
  isListening,
  type Layout,
  listenersOf,
  type LocalClients,
  localClients,
  type MachineConfig,
  runningConfig,
} from "@mesolite/member-server/parts";

export interface WaitOptions {
  readonly layout: Layout;
  readonly config: MachineConfig;
  /** Receives the reason for the wait, at most every few seconds. */
  readonly report: (line: string) => void;
  /** Without a timeout, a failing daemon does not end the wait either. */
  readonly timeoutMs?: number;
}

const minPollIntervalMs = 300;
const reportIntervalMs = 10_000;
/** A daemon that fails this often during the wait will not start without the operator's help. */
const maxRestarts = 5;

/**
 * Waits until the machine's daemons listen, its agent is registered, and Marathon is connected to the master.
 * @throws StartError
 */
export async function waitUntilServing({ layout, config, report, timeoutMs }: WaitOptions): Promise<LocalClients> {
  const startedMs = performance.now();
  const firstRestarts = new Map<string, number>();
  const checkRestarts = ({ name, restarts, lastError }: ComponentStatus): void => {
    if (!firstRestarts.has(name)) firstRestarts.set(name, restarts);
    if (timeoutMs !== undefined && restarts - (firstRestarts.get(name) ?? 0) >= maxRestarts)
      throw new StartError(`${name} keeps failing: it ${lastError ?? "exits"}. Fix the cause, and run this command again`);
  };
  let last = { reason: "", atMs: startedMs };
  for (;;) {
    const pollStartMs = performance.now();
    const clients = await localClients(layout, config);
    const reason = clients ? await pendingStep(clients, await runningConfig(layout, config), checkRestarts) : "the member daemon";
    if (clients && reason === undefined) return clients;
    const nowMs = performance.now();
    if (timeoutMs !== undefined && nowMs - startedMs > timeoutMs)
      throw new StartError(`Timed out waiting for ${reason}. See journalctl -u 'mesolite*', and run this command again`);
    if (reason !== undefined && reason !== last.reason && nowMs - last.atMs >= reportIntervalMs) {
      report(`Waiting for ${reason}`);
      last = { reason, atMs: nowMs };
    }
    // On a slow machine, polling must leave the CPU to the daemons that are starting.
    await sleep(Math.min(5_000, Math.max(minPollIntervalMs, 3 * (nowMs - pollStartMs))));
  }
}

/** @returns the first thing that is missing, as the object of "Waiting for" */
async function pendingStep(
  { member, master, marathon }: LocalClients,
  config: MachineConfig,
  checkRestarts: (component: ComponentStatus) => void,
): Promise<string | undefined> {
  try {
    const { isReady, components, warnings } = await member.machine();
    components.forEach(checkRestarts);
    const failed = components.find(({ isRunning }) => !isRunning);
    if (failed) return `${failed.name}, which ${failed.lastError ?? "is not running"}`;
    if (!isReady) return ["the member daemon to start the other daemons", ...warnings.map(({ text }) => text)].join(". ");
    for (const listener of listenersOf({ ...config, runsZooKeeper: false }))
      if (listener.daemon !== "member" && !(await isListening(listener))) return `${listener.daemon} to start`;
    const { slaves } = await master.agents();
    const agent = slaves.find(({ pid }) => pid?.endsWith(`@${config.ip}:${config.ports.agent}`));
    if (!agent?.active && !agent?.deactivated) return "the agent to register";
    // The principal of an agent machine may not read Marathon's configuration.
    const isConnected = config.role === "agent" || Boolean((await marathon.info()).frameworkId);
    return isConnected ? undefined : "Marathon to register with the master";
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const server = { cluster: "the member daemon", master: "the master", marathon: "Marathon", agent: "the agent" }[
      error.service
    ];
    return `${server} (${oneLine(error.message, 200)})`;
  }
}
