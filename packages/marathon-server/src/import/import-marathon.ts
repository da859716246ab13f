import { StoreError, ZkSessions } from "@mesolite/coordination";
import { isInUse, type OldDefaults, storeOfTakeover, type Takeover, takeOver } from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import { StartError, withoutCredentials, coordinationAddress, zookeeperSecurityOfTools } from "@mesolite/service";
import { marathonsAt, readOldMarathon } from "./old-marathon.ts";
import { folderTarget, type Target, zooKeeperTarget } from "./target.ts";

export type { ImportWarning, Takeover } from "@mesolite/marathon";
export { withoutCredentials } from "@mesolite/service";

export interface ImportOptions {
  /** --zk of the original: where its state is. */
  readonly zk: string;
  /**
   * Where ours will look for it: its --zk, or the folder of its --data_dir. The same place when
   * absent.
   */
  readonly to?: string | undefined;
  readonly defaults: OldDefaults;
  /** Also in place of the apps that one of ours has there. */
  readonly replace: boolean;
  readonly log: Log;
}

/** What there is, before anything is written. */
export interface Found {
  readonly takeover: Takeover;
  /** Why it can't be written now: a sentence each. */
  readonly hindrances: readonly string[];
}

const program = "mesolite import marathon";
const connectWithinMs = 15_000;
/**
 * The longest that servers grant unless configured otherwise: a large state takes its time to be
 * written, and nobody waits for the lead.
 */
const sessionTimeoutMs = 40_000;

/**
 * Makes the state of an original Marathon one of ours. The original's nodes are only read. While a
 * large state is put together ZooKeeper hears nothing of this process: no session lasts as long.
 * @param decide whether what was found is to be written
 * @throws StartError with one sentence; then nothing was written
 */
export async function importMarathon(options: ImportOptions, decide: (found: Found) => Promise<boolean>): Promise<void> {
  if (options.zk.includes("@") && options.to?.startsWith("zk://") && !options.to.includes("@"))
    options.log.warn(
      "--zk has a password and --to has none: unless SASL is used, any ZooKeeper client can read the imported state",
    );
  try {
    const old = takeOver(await withSessions("zk", options.zk, options.log, readOldMarathon), options.defaults);
    if (!old.ok) throw new StartError(`${program}: --zk=${withoutCredentials(options.zk)}: ${old.error}`);
    const hindrances = await withTarget(options, async (target, marathons) =>
      hindrancesOf(options, await marathons(), await target.keys()),
    );
    if (!(await decide({ takeover: old.value, hindrances }))) return;
    const puts = storeOfTakeover(old.value);
    await withTarget(options, (target, marathons) =>
      target.write(puts, async (keys) => {
        const others = (await marathons()).filter((address) => address !== program);
        const [problem] = hindrancesOf(options, others, keys);
        if (problem !== undefined) throw new StartError(`${program}: ${problem}`);
      }),
    );
  } catch (error) {
    // A commit that was cut off is whole, or not there at all, for whoever looks next.
    throw error instanceof StoreError ? new StartError(`${program}: ${error.message}. Run the command again`) : error;
  }
}

function hindrancesOf(
  { zk, to = zk, replace }: ImportOptions,
  marathons: readonly string[],
  keys: readonly string[],
): readonly string[] {
  const running = marathons.map(
    (address) => `a Marathon is still running at ${address}. Stop it; if it was killed, wait until its ZooKeeper session expires`,
  );
  if (replace || !isInUse(keys)) return running;
  return [
    ...running,
    `${withoutCredentials(to)} already contains the state of a Mesolite Marathon. Use --replace to overwrite it`,
  ];
}

/**
 * @param use is also told how to ask which Marathons take part in the election of the original's
 * place
 */
function withTarget<T>(
  { zk, to = zk, log }: ImportOptions,
  use: (target: Target, marathons: () => Promise<readonly string[]>) => Promise<T>,
): Promise<T> {
  return withSessions("zk", zk, log, async (sessions) => {
    const marathons = (): Promise<readonly string[]> => marathonsAt(sessions);
    if (!to.startsWith("zk://")) return use(folderTarget(program, to, log), marathons);
    if (to === zk) return use(zooKeeperTarget(program, sessions), marathons);
    return withSessions("to", to, log, (others) => use(zooKeeperTarget(program, others), marathons));
  });
}

async function withSessions<T>(flag: string, address: string, log: Log, use: (sessions: ZkSessions) => Promise<T>): Promise<T> {
  if (!/^zk:\/\/[^/]+\/./.test(address)) {
    const example = "expected a ZooKeeper URL with Marathon's path, such as zk://host1:2181,host2:2181/marathon";
    throw new StartError(`${program}: --${flag}=${withoutCredentials(address)}: ${example}`);
  }
  const sessions = new ZkSessions({
    address: coordinationAddress(program, flag, address),
    security: zookeeperSecurityOfTools(program, log),
    sessionTimeoutMs,
    log: (message) => log.warn(message),
  });
  try {
    await sessions.client.connected(connectWithinMs).catch((error: Error) => {
      throw new StartError(`${program}: --${flag}=${withoutCredentials(address)}: ${error.message}`);
    });
    return await use(sessions);
  } finally {
    await sessions.close();
  }
}
