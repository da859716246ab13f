/** The repairs through which a machine keeps its identity. Its daemons must be stopped. The agent's files are never touched. */
import { createPublicKey } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Machine, rejoinResponseSchema } from "@mesolite/api";
import { assert } from "@mesolite/base";
import { ClientError, ClusterClient } from "@mesolite/client";
import { nodeDisk } from "@mesolite/coordination";
import {
  canServe,
  type ClusterState,
  recoverAt,
  restoreOn,
  validate,
  validateClusterState,
  validateMachineView,
  withKnownWithdrawals,
} from "@mesolite/membership";
import { silentLog } from "@mesolite/runtime";
import {
  ClusterError,
  type ClusterKeys,
  clusterTransport,
  type Identity,
  issueCertificate,
  keySha256,
  type Layout,
  type MachineConfig,
  makeOnlyVoter,
  ManagedZooKeeper,
  moveAside,
  orThrow,
  positionOf,
  readJsonFile,
  rejoinRequest,
  required,
  type RestoredCluster,
  runRepair,
  ServerFiles,
  timeSuffix,
  trustedCas,
  useLatestKeys,
  viewOf,
} from "@mesolite/member-server/parts";
import { type ClusterFiles, saveClusterFiles } from "./enrollment.ts";
import { asClusterError, understood } from "./join-cluster.ts";
import { storedView } from "./situation.ts";

/** A master checks the previous address, and then waits for ZooKeeper. */
const requestTimeoutMs = 25_000;

const masterSecrets = [
  "backupPassphrase",
  "backupPassphrases",
  "zkDigests",
  "masterCredentials",
  "httpCredentials",
  "zkOfMaster",
  "zkOfMarathon",
  "marathonSecret",
  "secretKey",
] as const;

/** The settings that the machine is to have. */
export type Target = Pick<MachineConfig, "name" | "role" | "ip" | "flags">;

/** Asks the masters to list this machine at the target's address. @throws ClusterError */
export async function rejoinCluster(identity: Identity, target: Target, masterUrls: readonly string[]): Promise<void> {
  const { layout, access, keys } = identity;
  const response = understood(validate(rejoinResponseSchema, await requestRejoin(identity, target, masterUrls)));
  const { machine, certificate } = response;
  const view = understood(validateMachineView(response.view));
  // A dropped master gets new keys only now that it is listed again.
  if (view.rotation) await useLatestKeys(identity, masterUrls);
  if (view.rotation && !canServe(access, view.rotation))
    throw new ClusterError("unavailable", "Cannot get the cluster's new keys from a master. Run the command again");
  const isMaster = machine.role === "master";
  const master = isMaster
    ? { keys: required(layout.clusterKeys, keys), state: understood(validateClusterState(response.state)), isFirst: false }
    : undefined;
  await runRepair("rejoin", identity, settingsOf(machine, target), {
    setZooKeeperAside: () => setZooKeeperAside(layout),
    saveState: async () => {
      for (const file of ["seedStores", ...(isMaster ? [] : masterSecrets)] as const) await rm(layout[file], { force: true });
      await saveClusterFiles(layout, { ca: access.ca, certificate, view, master });
    },
  });
}

async function requestRejoin(
  { config, access: { ca }, key }: Identity,
  { name, role, ip }: Target,
  urls: readonly string[],
): Promise<unknown> {
  const transport = clusterTransport({ ca, localAddress: ip });
  let failure = new ClusterError("unavailable", "No master responds");
  for (const url of urls) {
    const client = new ClusterClient({ url, transport, timeoutMs: requestTimeoutMs });
    const body = rejoinRequest({ id: config.id, name, role, ip }, key, Date.now());
    try {
      return await client.call("POST /rejoin", { body });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      failure = asClusterError(error);
      if (!error.isTransient) break;
    }
  }
  throw failure;
}

/**
 * Makes this master the only one, at the target's address. It announces that address to the agent machines when it runs.
 * @throws ClusterError
 */
export async function recoverAlone(identity: Identity, { ip, flags }: Target): Promise<void> {
  const { layout } = identity;
  const keys = required(layout.clusterKeys, identity.keys);
  const config = { ...identity.config, ip, flags };
  const before = required(layout.state, await readJsonFile(layout.state, validateClusterState));
  const state = orThrow(recoverAt(before, config, Date.now()));
  const files = await filesOfOnlyMaster(identity, keys, state, existsSync(layout.seed));
  await runRepair("recover", identity, config, {
    makeOnlyVoter: async () => {
      if (config.zookeeperId === undefined) return;
      // A server without data has nothing to recover, and the member daemon reports that. It must not replace other masters.
      const mayBeEmpty = before.machines.length === state.machines.length || config.suspension === "recover";
      const server = new ServerFiles(layout.workDir("zookeeper"));
      await server.create(config.zookeeperId);
      if (mayBeEmpty && !(await server.hasData())) return;
      await makeOnlyVoter(identity, new ManagedZooKeeper({ layout, config, keys, log: silentLog }));
    },
    saveState: () => saveClusterFiles(layout, files),
  });
}

/** Makes this machine the only master of the cluster in a backup. @throws ClusterError */
export async function restoreInPlace(
  identity: Identity,
  target: Target & Pick<MachineConfig, "restoredFrom">,
  restored: RestoredCluster,
): Promise<void> {
  const { layout, config, key } = identity;
  const { revision, externalZooKeeper, users } = await storedView(identity);
  const rebuilt = revision > restored.revision ? withKnownWithdrawals(restored.state, users) : restored.state;
  const own = { ...config, ip: target.ip, keySha256: keySha256(createPublicKey(key)) };
  const state = orThrow(restoreOn({ ...restored, state: { ...rebuilt, externalZooKeeper } }, own, revision));
  // The agents trust only the latest keys, which also open older backups.
  const keys = identity.keys && identity.access.stage >= positionOf(restored.keys).stage ? identity.keys : restored.keys;
  const files = await filesOfOnlyMaster(identity, keys, state, true);
  await runRepair(
    "restore",
    identity,
    { ...settingsOf(files.machine, target), restoredFrom: target.restoredFrom },
    {
      setZooKeeperAside: () => setZooKeeperAside(layout),
      saveBackup: () => restored.saveStores(layout),
      saveState: () => saveClusterFiles(layout, files),
    },
  );
}

async function filesOfOnlyMaster(
  { key }: Identity,
  keys: ClusterKeys,
  state: ClusterState,
  isFirst: boolean,
): Promise<ClusterFiles & { readonly machine: Machine }> {
  const view = viewOf(state, keys);
  const [machine] = view.masters;
  assert(machine !== undefined && view.masters.length === 1, "this machine is the only master");
  const certificate = await issueCertificate(keys, machine, createPublicKey(key));
  return { machine, ca: trustedCas(keys), certificate, view, master: { keys, state, isFirst } };
}

function settingsOf({ name, role, ip, zookeeperId }: Machine, { flags }: Target): Partial<MachineConfig> {
  return { name, role, ip, zookeeperId, flags };
}

/** The files belong to a server that the ensemble no longer has. They are kept, because they may have changes that were lost. */
async function setZooKeeperAside(layout: Layout): Promise<void> {
  const dir = layout.workDir("zookeeper");
  // The record of the last transaction would make an empty server look as if it had lost its data.
  for (const name of await readdir(dirname(layout.machine)))
    if (/^zookeeper-\d+\.json$/.test(name)) await rm(join(dirname(layout.machine), name));
  if (!existsSync(dir)) return;
  const name = `replaced-${timeSuffix()}`;
  moveAside(dir, `${dir}-${name}`, name);
  await nodeDisk().syncDir(layout.dir);
}
