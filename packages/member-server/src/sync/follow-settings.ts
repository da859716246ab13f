import type { ConfigurableDaemon } from "@mesolite/membership";
import type { HealthMonitor } from "../health/health-monitor.ts";
import type { Identity } from "../machine/identity.ts";
import { localClients } from "../machine/local-clients.ts";
import type { Replica } from "../store/replica.ts";
import type { Daemons } from "./daemons.ts";
import type { Loops } from "../loops.ts";
import type { MasterContext } from "../masters/open-master.ts";
import type { DaemonControl, LocalSettings } from "../settings/local-settings.ts";
import { RolloutDriver } from "../settings/rollout-driver.ts";

const busyIntervalMs = 400;

interface Parts {
  readonly settings: LocalSettings;
  readonly replica: Replica;
  readonly daemons: Daemons;
  readonly monitor: HealthMonitor;
  readonly master: MasterContext | undefined;
}

/** Starts the loop that applies the settings to this machine, and on a master the loop that advances a rollout. */
export function followSettings(loops: Loops, { settings, replica, daemons, monitor, master }: Parts): void {
  const control: DaemonControl = {
    status: () => daemons.status(),
    async restart(names) {
      // The loops that repeat these steps report their failures, and one of them starts the daemons for the first time.
      await daemons.writeFiles().catch(() => {});
      if (daemons.hasStarted) await daemons.ensure().catch(() => {});
      for (const name of names) monitor.forget(name);
    },
    async problemOf(name, needsCluster) {
      if (!(await monitor.responds(name))) return "does not respond";
      const isCutOff = needsCluster && !(await isConnected(settings.identity, name, loops.signal).catch(() => false));
      return isCutOff ? "is not connected to the cluster" : undefined;
    },
  };
  replica.onChange(
    loops.startOnDemand(
      "apply the settings",
      busyIntervalMs,
      () => settings.isBusy,
      () => settings.step(control),
    ),
  );
  if (!master) return;
  const driver = new RolloutDriver(master);
  const advance = async (): Promise<void> => {
    if (!master.store.hasQuorum || !replica.isMember) return driver.pause();
    await driver.step();
  };
  const isRollingOut = (): boolean => Boolean(master.store.current.settings?.rollout);
  replica.onChange(loops.startOnDemand("roll out the settings", busyIntervalMs, isRollingOut, advance));
}

export async function isConnected(
  { layout, config }: Pick<Identity, "layout" | "config">,
  name: ConfigurableDaemon,
  signal: AbortSignal,
): Promise<boolean> {
  if (name === "dns" || name === "proxy") return true;
  const clients = await localClients(layout, config);
  if (!clients) return false;
  if (name === "marathon") return Boolean((await clients.marathon.info({ signal })).frameworkId);
  const { slaves } = await clients.master.agents({ signal });
  const own = slaves.filter(({ attributes }) => String(attributes?.["machine"]) === config.name);
  return name === "master" || own.some(({ active, deactivated }) => active || deactivated);
}
