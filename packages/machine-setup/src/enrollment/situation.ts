/** Collects the facts from which `init`, `join` and `leave` decide what to do on a machine that is already set up. */
import { createPublicKey } from "node:crypto";
import type { Machine } from "@mesolite/api";
import { ClientError, ClusterClient } from "@mesolite/client";
import {
  combinedStanding,
  hostAndPort,
  type JoinToken,
  type LeaveFacts,
  machineUrl,
  type MachineView,
  type Standing,
  standingOfCode,
  trustedRevision,
  validateClusterState,
  validateMachineView,
} from "@mesolite/membership";
import {
  clusterTransport,
  hasAddress,
  type Identity,
  isRunning,
  keySha256,
  type Layout,
  type MachineConfig,
  machineCredential,
  readIdentity,
  readJsonFile,
  required,
  useLatestKeys,
  viewOf,
} from "@mesolite/member-server/parts";

const timeoutMs = 4_000;

export interface Situation extends LeaveFacts {
  /** The masters in the machine's copy of the state. */
  readonly masters: readonly Machine[];
  readonly hasQuorum: boolean;
  /** The other masters that have reported the standing. Those with a quorum come first. */
  readonly masterUrls: readonly string[];
}

interface Report {
  readonly url: string;
  readonly standing: Standing | undefined;
  readonly hasQuorum: boolean;
}

/** @param token supplies the addresses of masters that the machine may not know */
export async function observeSituation(identity: Identity, token?: JoinToken): Promise<Situation> {
  const { config, key } = identity;
  // A token can replace the damaged copy of an agent machine.
  const { masters, revision } = await storedView(identity).catch(() => ({ masters: [], revision: -1 }));
  const urls = new Set([
    ...(token?.addresses ?? []).map(({ ip, port }) => `https://${hostAndPort(ip, port)}`),
    ...masters.filter(({ id }) => id !== config.id).map((master) => machineUrl(master, "cluster")),
  ]);
  const isHere = await hasAddress(config.ip);
  if (isHere) urls.delete(machineUrl(config, "cluster"));
  const after = trustedRevision(config.suspension, revision);
  const [isRunningElsewhere, reports] = await Promise.all([
    !isHere && isRunning({ ...config, keySha256: keySha256(createPublicKey(key)) }),
    Promise.all([...urls].map((url) => askMaster(identity, url, after))),
  ]);
  const standing = combinedStanding(reports.map((report) => report.standing));
  const agreeing = reports.filter((report) => standing !== undefined && report.standing === standing);
  return {
    masters,
    hasAddress: isHere,
    isRunningElsewhere,
    standing,
    hasQuorum: agreeing.some(({ hasQuorum }) => hasQuorum),
    masterUrls: agreeing.sort((a, b) => Number(b.hasQuorum) - Number(a.hasQuorum)).map(({ url }) => url),
  };
}

/** Like {@link observeSituation}, but also works on a machine whose keys are damaged. */
export async function observeBeforeLeaving(layout: Layout, config: MachineConfig): Promise<LeaveFacts> {
  const identity = await readIdentity(layout, config).catch(() => undefined);
  const facts = identity
    ? await observeSituation(identity)
    : { hasAddress: await hasAddress(config.ip), isRunningElsewhere: false, standing: undefined };
  const { suspension } = config;
  return { ...facts, standing: facts.standing ?? (suspension === "moved" || suspension === "dropped" ? suspension : undefined) };
}

/** A master has two copies, and one is enough for a repair. */
export async function storedView({ layout, keys }: Identity): Promise<MachineView> {
  const state = keys && (await readJsonFile(layout.state, validateClusterState).catch(() => undefined));
  return keys && state ? viewOf(state, keys) : required(layout.view, await readJsonFile(layout.view, validateMachineView));
}

async function askMaster(identity: Identity, url: string, after: number): Promise<Report> {
  const { config, access } = identity;
  const { ca, stage } = access;
  const { id, ip, zookeeperId } = config;
  const transport = clusterTransport({ ca });
  const client = new ClusterClient({ url, credential: machineCredential(identity), transport, timeoutMs });
  try {
    const { hasQuorum } = await client.call("GET /view", { query: { id, ip, zookeeperId, after } });
    return { url, standing: "listed", hasQuorum };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.code === "unauthenticated") await useLatestKeys(identity, [url]);
    if (access.stage > stage) return askMaster(identity, url, after);
    // Without a server ID, an interrupted return under another name shows only in the rejection of the previous name.
    const isRenamed = error.code === "unauthenticated" && config.role === "master" && zookeeperId === undefined;
    return { url, standing: isRenamed ? "moved" : standingOfCode(error.code), hasQuorum: false };
  }
}
