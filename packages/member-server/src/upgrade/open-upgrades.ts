import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { ClusterClient } from "@mesolite/client";
import { checkVersions, machineUrl, memberMasters } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { releasedFile } from "@mesolite/service";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { type Identity, machineCredential } from "../machine/identity.ts";
import type { Layout } from "../machine/layout.ts";
import { runningPid } from "../components/pid-file.ts";
import { releaseInfo } from "../machine/release-info.ts";
import type { Replica } from "../store/replica.ts";
import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { findInstallation } from "./installation.ts";
import { LocalUpgrade } from "./local-upgrade.ts";
import { type PackageSource, PackageStore } from "./package-store.ts";
import { UpgradeDriver } from "./upgrade-driver.ts";
import { isPending, readJob, upgradePaths } from "./upgrade-job.ts";
import { upgradeRoutes } from "./upgrade-routes.ts";

const busyIntervalMs = 700;
const idleIntervalMs = 5_000;

interface Upgrades extends Feature<keyof typeof upgradeRoutes> {
  readonly local: LocalUpgrade;
}

/**
 * The version that is being replaced has planned the upgrade, and cannot know whether it is too old. If this daemon exits, its
 * installer restores it and reports the message. Without an installer, the daemon must start, because it starts one that reverts.
 * @throws StartError
 */
export async function checkReplacedVersion(layout: Layout, name: string): Promise<void> {
  const job = runningPid(upgradePaths(layout).installerPid) === undefined ? undefined : await readJob(layout);
  const checked = checkVersions([{ name, report: isPending(job) ? job?.from : undefined }]);
  if (!checked.ok) throw new StartError(checked.error.message);
}

/** Starts the loops that take this machine's turns, and on a master those that advance an upgrade. */
export async function openUpgrades({ identity, replica, master, loops, log }: FeatureParts): Promise<Upgrades> {
  const packages = new PackageStore(upgradePaths(identity.layout).packages, () => sourcesOf(identity, replica));
  const installation = await findInstallation(dirname(dirname(releasedFile("build.json"))));
  const local = new LocalUpgrade({ identity, installation, release: releaseInfo(), packages, log });
  const start = (purpose: string, isBusy: () => boolean, step: (signal: AbortSignal) => Promise<void>): void => {
    const wake = loops.start(purpose, () => (isBusy() ? busyIntervalMs : idleIntervalMs), step);
    replica.onChange(() => (isBusy() ? wake() : undefined));
  };
  const isOwnTurn = (): boolean => replica.view.upgrade?.machineId === identity.config.id;
  start("upgrade this machine", isOwnTurn, (signal) => local.step(replica.view.upgrade, signal));
  const keepPackages = async (signal: AbortSignal): Promise<void> => {
    const { upgrade } = replica.view;
    if (!upgrade) return packages.collect(Date.now());
    // Every master has a copy, so that none is indispensable. A machine that gets none reports that in its turn.
    for (const { sha256 } of master ? upgrade.packages : [])
      if (!existsSync(packages.pathOf(sha256))) await packages.obtain(sha256, signal).catch(() => {});
  };
  const isRunning = (): boolean => replica.view.upgrade !== undefined;
  replica.onChange(loops.startOnDemand("delete unused packages", idleIntervalMs, isRunning, keepPackages));
  const driver = master && new UpgradeDriver(master);
  if (driver) start("advance the upgrade", isRunning, () => driver.step());
  return { local, routes: (context) => bindRoutes(upgradeRoutes, { ...context, packages }) };
}

function sourcesOf({ config, access }: Identity, { view }: Replica): PackageSource[] {
  const options = {
    credential: machineCredential({ config, access }),
    transport: clusterTransport({ ca: access.ca }),
    timeoutMs: 20_000,
  };
  return memberMasters(view)
    .filter(({ id }) => id !== config.id)
    .map((master) => new ClusterClient({ ...options, url: machineUrl(master, "cluster") }))
    .map((client) => (sha256, signal) => client.download("GET /upgrade/packages/{sha256}", { params: { sha256 }, signal }));
}
