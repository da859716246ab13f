import { StoreError, ZkSessions } from "@mesolite/coordination";
import { isInUse, type OldDefaults, storeOfTakeover, type Takeover, takeOver } from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import { StartError, withoutCredentials, coordinationAddress, zookeeperSecurityOfTools } from "@mesolite/service";
import { marathonsAt, readOldMarathon } from "./old-marathon.ts";
import { directoryTarget, type Target, zooKeeperTarget } from "./target.ts";

export type { ImportWarning, Takeover } from "@mesolite/marathon";
export { withoutCredentials } from "@mesolite/service";

export interface ImportOptions {
  /** The --zk value of Apache Marathon, which locates its state. */
  readonly zk: string;
  /** The destination: the --zk or --data_dir of the new Marathon. Defaults to `zk`. */
  readonly to?: string | undefined;
  readonly defaults: OldDefaults;
  /** Overwrite existing Mesolite state at the destination. */
  readonly replace: boolean;
  readonly log: Log;
}

/** The result of reading the source data, before anything is written. */
export interface Found {
  readonly takeover: Takeover;
  /** One message for each problem that blocks the import. */
  readonly blockers: readonly string[];
}

const program = "mesolite import marathon";
const connectWithinMs = 15_000;
/**
 * The session timeout, set to the maximum that ZooKeeper servers grant by default. Writing a large state takes a long time, and a
 * long timeout does no harm because no other candidate is waiting for leadership.
 */
const sessionTimeoutMs = 40_000;

/**
 * Converts the state of Apache Marathon to Mesolite's format. The old nodes are never modified. Each phase opens its own
 * ZooKeeper session, because converting a large state blocks heartbeats for longer than the session timeout.
 * @param decide returns whether to write the result
 * @throws StartError, in which case nothing was written
 */
export async function importMarathon(options: ImportOptions, decide: (found: Found) => Promise<boolean>): Promise<void> {
  if (options.zk.includes("@") && options.to?.startsWith("zk://") && !options.to.includes("@"))
    options.log.warn(
      "the --zk URL has a password, but the --to URL does not. Unless you use SASL, any ZooKeeper client can read the imported state",
    );
  try {
    const old = takeOver(await withSessions("zk", options.zk, options.log, readOldMarathon), options.defaults);
    if (!old.ok) throw new StartError(`${program}: --zk=${withoutCredentials(options.zk)}: ${old.error}`);
    const blockers = await withTarget(options, async (target, marathons) =>
      blockersOf(options, await marathons(), await target.keys()),
    );
    if (!(await decide({ takeover: old.value, blockers }))) return;
    const puts = storeOfTakeover(old.value);
    await withTarget(options, (target, marathons) =>
      target.write(puts, async (keys) => {
        const others = (await marathons()).filter((address) => address !== program);
        const [problem] = blockersOf(options, others, keys);
        if (problem !== undefined) throw new StartError(`${program}: ${problem}`);
      }),
    );
  } catch (error) {
    // An interrupted commit is either complete or absent, so a retry is safe.
    throw error instanceof StoreError ? new StartError(`${program}: ${error.message}. Run the command again`) : error;
  }
}

function blockersOf(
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
 * Opens the import target and passes it to `use`. The second argument of `use` lists the Marathon instances that are still
 * registered in the source ZooKeeper path (--zk).
 */
function withTarget<T>(
  { zk, to = zk, log }: ImportOptions,
  use: (target: Target, marathons: () => Promise<readonly string[]>) => Promise<T>,
): Promise<T> {
  return withSessions("zk", zk, log, async (sessions) => {
    const marathons = (): Promise<readonly string[]> => marathonsAt(sessions);
    if (!to.startsWith("zk://")) return use(directoryTarget(program, to, log), marathons);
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
