import {
  clusterOpenApiDocument,
  type ClusterStatus,
  type ContainerCheck,
  containerCheckSchema,
  type Machine,
  type MachineReport,
} from "@mesolite/api";
import type { ClusterClient } from "@mesolite/client";
import {
  addressesOf,
  channelWarnings,
  diagnoseCluster,
  droppedWarnings,
  hostAndPort,
  networkStatusOf,
  pauseWarnings,
  publicMachine,
  rebuildWarnings,
  rotationWarnings,
  subnetOf,
  suspensionWarnings,
  validate,
  visibleTo,
  withUpgrade,
} from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import { resticWarnings, volumeBackupWarnings } from "../backup/schedule-uploads.ts";
import { ClusterError } from "../cluster-error.ts";
import { surveyAgents } from "../health/survey-agents.ts";
import { surveyMachines } from "../health/survey-machines.ts";
import { certificateSha256, expiryMs, maxCaLinks } from "../machine/certificates.ts";
import { pastAndCurrentCas, trustedCas } from "../machine/key-generations.ts";
import { releaseInfo } from "../machine/release-info.ts";
import { type SettingsContext, settingsWarnings, surveySettings } from "../settings/survey-settings.ts";
import { adoptionWarnings } from "./adoption-routes.ts";
import { artifactWarnings } from "./artifact-copies.ts";
import { booleanParameter, type Routes } from "./route.ts";

const timeoutMs = 4_000;
/** A machine waits up to 18 s for its DNS server. */
const containerCheckTimeoutMs = 20_000;

/** A status contacts every machine, so concurrent requests share one. */
const inProgress = new WeakMap<SettingsContext["store"], Promise<ClusterStatus>>();

export const statusRoutes = {
  getOpenApi: () => jsonResponse(clusterOpenApiDocument(releaseInfo().version)),
  getWhoami: (_request, caller) => jsonResponse(caller),
  getAddresses(request, _caller, { replica, keys, config }) {
    const isListed = booleanParameter(request, "machines");
    const machines = isListed
      ? replica.state.machines.map(({ id, name, ip, agentId, publicAddress }) => ({
          name,
          ip,
          agentId,
          publicAddress,
          isResponder: id === config.id || undefined,
        }))
      : undefined;
    const trust = keys.retired && {
      ca: trustedCas({ ...keys, next: undefined }),
      caHashes: pastAndCurrentCas(keys)
        .slice(-maxCaLinks - 2)
        .map(certificateSha256),
    };
    return jsonResponse({ ...addressesOf(replica.view), ...trust, machines });
  },
  async getStatus(_request, caller, context) {
    const status = await sharedStatus(context);
    return jsonResponse({ ...status, warnings: visibleTo(caller, status.warnings) });
  },
  async checkContainers({ params: { name = "" } }, _caller, { store, machines }) {
    const machine = store.current.machines.find((one) => one.name === name);
    if (!machine) throw new ClusterError("machineNotFound", `The cluster has no machine named ${name.slice(0, 100)}`);
    return jsonResponse(await checkContainersAt(machines.clientOf(machine)));
  },
} satisfies Routes<SettingsContext>;

export function sharedStatus(context: SettingsContext): Promise<ClusterStatus> {
  const status = inProgress.get(context.store) ?? clusterStatus(context).finally(() => inProgress.delete(context.store));
  inProgress.set(context.store, status);
  return status;
}

async function checkContainersAt(machine: ClusterClient): Promise<ContainerCheck> {
  const skipped = (text: string): ContainerCheck => ({ outcome: "skipped", text, commands: [] });
  try {
    const signal = AbortSignal.timeout(containerCheckTimeoutMs);
    const checked = validate(containerCheckSchema, await machine.call("POST /machine/container-check", { signal }));
    return checked.ok ? checked.value : skipped(`the machine's response is invalid: ${checked.error}`);
  } catch {
    return skipped("the machine does not respond");
  }
}

export function isInQuorum(report: MachineReport | undefined): boolean {
  return report?.zookeeper === "leader" || report?.zookeeper === "follower";
}

/** @param records the machines to include, among which must be all masters */
export async function clusterStatus(context: SettingsContext, records = context.store.current.machines): Promise<ClusterStatus> {
  const { store, ensemble, keys } = context;
  const { current } = store;
  const { clusterId, name, droppedMachines = [] } = current;
  // If a daemon of this machine hangs, there is time left to ask another master.
  const signal = AbortSignal.timeout(1.5 * timeoutMs);
  const tryRead = (): Promise<boolean> => store.read(timeoutMs).then(Boolean, () => false);
  const [canRead, flags, artifacts, backups, observations, local, master, marathon, survey, volumes] = await Promise.all([
    tryRead(),
    surveySettings(context, store.current, context.replica.view.masters),
    artifactWarnings(context.marathon(timeoutMs), signal),
    volumeBackupWarnings(context.marathon(timeoutMs), signal),
    surveyMachines(context.machines, records),
    ensemble?.status(),
    context
      .master(timeoutMs)
      .call({ type: "GET_MASTER" }, { signal })
      .catch(() => undefined),
    context
      .marathon(timeoutMs)
      .leader({ signal })
      .catch(() => undefined),
    surveyAgents(context.master(timeoutMs), signal).catch(() => undefined),
    droppedMachines.length === 0
      ? []
      : context
          .marathon(timeoutMs)
          .volumes.list({ signal })
          .catch(() => []),
  ]);
  const machines = records.map((record) => ({
    ...publicMachine(record),
    subnet: subnetOf(current, record),
    report: observations.get(record.id)?.report,
  }));
  const masters = machines.filter(({ role }) => role === "master");
  const leaderName = (daemon: "master" | "marathon", address: string | undefined): string | undefined =>
    masters.find((one) => addressesOfDaemon(one, daemon).includes(address ?? ""))?.name;
  const info = master?.response.get_master?.master_info;
  const voters = local?.voters.length || masters.filter(({ state }) => state === "member").length;
  const available = masters.filter(({ report }) => isInQuorum(report)).length;
  // If most servers report a quorum, the session of this daemon may only have been moving to another server.
  const hasQuorum = canRead || (available > voters / 2 && (await tryRead()));
  const status = {
    clusterId,
    name,
    machines,
    masterLeader: leaderName("master", info && hostAndPort(info.address?.ip ?? info.hostname ?? "", info.port ?? 0)),
    marathonLeader: leaderName("marathon", marathon?.leader),
    quorum: { isManaged: ensemble !== undefined, hasQuorum, ...(ensemble && { voters, available }) },
    network: networkStatusOf(current, machines),
    caExpiresAtMs: expiryMs(keys.ca.certificate),
  };
  const skewsMs = new Map([...observations].map(([id, { skewMs }]) => [id, skewMs]));
  const diagnosed = diagnoseCluster(status, skewsMs, survey?.agents, Date.now());
  const warnings = [
    ...diagnosed.warnings,
    ...pauseWarnings(survey?.pause, machines),
    ...droppedWarnings(droppedMachines, volumes),
  ];
  warnings.push(...settingsWarnings(context.catalog, store.current, flags), ...artifacts, ...backups);
  if (store.current.settings?.values["backup.repository"]) warnings.push(...resticWarnings(machines));
  warnings.push(...(await adoptionWarnings(current, survey?.awaited)), ...channelWarnings(current), ...rotationWarnings(current));
  warnings.push(...suspensionWarnings(current), ...rebuildWarnings(current));
  if (info && !survey)
    warnings.push({
      code: "agentsUnknown",
      text: "The leading master has not listed its agents in time, so lost agents are not shown. Retry later",
    });
  return withUpgrade({ ...diagnosed, warnings }, current);
}

function addressesOfDaemon({ ip, name, ports }: Machine, daemon: "master" | "marathon"): readonly string[] {
  return [hostAndPort(ip, ports[daemon]), hostAndPort(name, ports[daemon])];
}
