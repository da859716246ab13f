import { constants } from "node:fs";
import { mkdir, readdir, rename, rm, stat, statfs, unlink, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import type { Layout } from "../../machine/layout.ts";
import { openRegularFile, writeIfChanged, writeJson } from "../../machine/machine-files.ts";
import { readOptional, ServerFiles, timeSuffix } from "../server-files.ts";
import { counterOf, epochOf, type History, planRepair, type Repair, repairedEpochs } from "./plan-repair.ts";
import { readDatabase } from "./read-database.ts";

/** A server's files lack transactions that it has committed. */
export interface DataLoss {
  readonly reason: string;
  /** The time of the last transaction that remains, if it is known. */
  readonly lastAtMs?: number | undefined;
}

const maxEpochs = 64;
const maxKeptFiles = 5;
const maxKeptDatabases = 3;
/** The disk space that a copy of a damaged file must leave for the daemons. */
const reservedBytes = 256 * 2 ** 20;

/**
 * Checks and repairs the database of a server. ZooKeeper starts without an error if a log is missing, so the member daemon records
 * the server's progress outside its directory. The server must be stopped for the methods that change its files.
 */
export class ServerData {
  readonly #files: ServerFiles;
  readonly #historyFile: string;
  readonly #lossFile: string;
  readonly #serverId: number;

  constructor(layout: Layout, serverId: number) {
    this.#files = new ServerFiles(resolve(layout.workDir("zookeeper")));
    this.#historyFile = join(dirname(layout.machine), `zookeeper-${serverId}.json`);
    this.#lossFile = this.#files.path("loss.json");
    this.#serverId = serverId;
  }

  /** Repairs the files if that loses nothing. Otherwise it leaves them unchanged, and records and returns the loss. */
  async check(report: (line: string) => void): Promise<DataLoss | undefined> {
    const repair = await this.plan();
    if (repair.loss !== undefined) {
      const loss = { reason: repair.loss, lastAtMs: repair.lastAtMs };
      await this.recordLoss(loss);
      return loss;
    }
    for (const { name } of repair.cuts) await this.#keepCopy(name);
    const repaired = await this.#apply(repair);
    if (repaired.length > 0) report(`Repaired ${repaired.join(", ")} in ${this.#files.database}. No data was lost`);
    await rm(this.#lossFile, { force: true });
    return undefined;
  }

  async plan(): Promise<Repair> {
    const files = this.#files;
    await files.create(this.#serverId);
    const [database, history] = [await readDatabase(files.database), await this.#readHistory()];
    const repair = planRepair(database, history ?? { committed: [] });
    // Earlier releases recorded no history. Only a server that has just copied a leader's snapshot has no log.
    const lacksLogs = !history && database.snapshot && database.logs.every(({ runs }) => runs.length === 0);
    const isAlone = (await files.readEnsemble())?.servers.every(({ id }) => id === this.#serverId);
    return lacksLogs && isAlone ? { ...repair, loss: "its transaction logs are missing or empty" } : repair;
  }

  /** Returns the loss that the last check found, unless the files have changed since, as when the operator has put one back. */
  async loss(): Promise<DataLoss | undefined> {
    const stored = await readRecord(this.#lossFile, (value: DataLoss & { readonly files: string }) => value);
    return stored && stored.files === (await this.#fingerprint().catch(() => undefined)) ? stored : undefined;
  }

  async recordLoss(loss: DataLoss): Promise<void> {
    await writeJson(this.#lossFile, { ...loss, files: await this.#fingerprint() });
  }

  /** @param zxid the last transaction of the server, which is part of a quorum */
  async recordCommitted(zxid: bigint): Promise<void> {
    if (counterOf(zxid) === 0) return;
    const { committed = [], origin } = (await this.#readHistory()) ?? {};
    const earlier = committed.filter((each) => epochOf(each) < epochOf(zxid));
    await this.#writeHistory({ committed: [...earlier, zxid].slice(-maxEpochs), origin });
  }

  /** Forgets the transactions of the previous database. */
  async resetHistory(origin?: History["origin"]): Promise<void> {
    await this.#writeHistory({ committed: [], origin });
    await rm(this.#lossFile, { force: true });
  }

  async lastCommitted(): Promise<bigint | undefined> {
    return (await this.#readHistory())?.committed.at(-1);
  }

  /** The highest epoch that the server is known to have had. */
  async lastEpoch(): Promise<number> {
    const { acceptedEpoch } = await this.#files.readEpochs();
    return Math.max(acceptedEpoch || 0, epochOf((await this.lastCommitted()) ?? 0n));
  }

  /** Continues with the transactions that remain. The caller must have copied the files. */
  async acceptLoss(): Promise<void> {
    await this.#apply(await this.plan());
    await this.resetHistory();
  }

  /** Moves the database to a new directory next to the server's, and returns its path. */
  async setAside(purpose: "damaged" | "before-restore"): Promise<string> {
    const target = `${this.#files.dir}.${purpose}-${timeSuffix()}`;
    await rename(this.#files.database, target);
    await this.#files.create(this.#serverId);
    await rm(this.#lossFile, { force: true });
    return target;
  }

  /** Empties a server whose data the other servers have. Returns the directory with its previous files. */
  async discard(): Promise<string> {
    await keepNewest(`${this.#files.dir}.damaged-`, maxKeptDatabases - 1, (old) => rm(old, { recursive: true, force: true }));
    const target = await this.setAside("damaged");
    await this.resetHistory();
    return target;
  }

  /** @returns the names of the files that have changed */
  async #apply({ cuts, origin, lastZxid }: Repair): Promise<string[]> {
    const files = this.#files;
    const pathOf = (name: string): string => join(files.database, name);
    const changed = new Set(cuts.map(({ name }) => name));
    // The files that show a gap go last, so that the next check finds it again after an interruption.
    for (const { name, length } of cuts.toReversed()) await (length === 0 ? rm(pathOf(name)) : truncate(pathOf(name), length));
    if (origin) changed.add(await files.writeSnapshot(origin.zxid, origin.snapshot));
    const stored = await files.readEpochs();
    const configVersion = (await files.readEnsemble())?.version ?? 0n;
    const epochs = lastZxid === undefined ? undefined : repairedEpochs(stored, lastZxid, configVersion);
    for (const name of ["acceptedEpoch", "currentEpoch"] as const) {
      if (!epochs) await rm(pathOf(name), { force: true });
      else if (epochs[name] !== stored[name]) {
        await writeIfChanged(pathOf(name), String(epochs[name]));
        changed.add(name);
      }
    }
    return [...changed];
  }

  /** The copy has no transaction that the repaired files lack, so a full disk or a bad sector must not prevent the repair. */
  async #keepCopy(name: string): Promise<void> {
    const prefix = this.#files.path("damaged-");
    const path = join(this.#files.database, name);
    const [{ size }, { bavail, bsize }] = [await stat(path), await statfs(path)];
    if (bavail * bsize < size + reservedBytes) return;
    await keepNewest(prefix, maxKeptFiles - 1, (old) => unlink(old).catch(() => {}));
    const [source, copy] = [await openRegularFile(path), `${prefix}${timeSuffix()}-${name}`];
    await writeFile(copy, source.createReadStream(), { flag: "wx", mode: 0o600 }).catch(() => {});
    await source.close();
  }

  async #fingerprint(): Promise<string> {
    const { database } = this.#files;
    const describe = async (name: string): Promise<string> => {
      const { size, ctimeMs } = await stat(join(database, name));
      return `${name} ${size} ${ctimeMs}`;
    };
    return (await Promise.all((await readdir(database)).sort().map(describe))).join();
  }

  #readHistory(): Promise<History | undefined> {
    return readRecord(this.#historyFile, ({ committed, origin }: StoredHistory) => ({
      committed: committed.map(BigInt),
      origin: origin && { zxid: BigInt(origin.zxid), snapshot: Buffer.from(origin.snapshot, "base64") },
    }));
  }

  async #writeHistory({ committed, origin }: History): Promise<void> {
    const hex = (zxid: bigint): string => `0x${zxid.toString(16)}`;
    await mkdir(dirname(this.#historyFile), { recursive: true, mode: 0o700 });
    await writeJson(this.#historyFile, {
      committed: committed.map(hex),
      origin: origin && { zxid: hex(origin.zxid), snapshot: origin.snapshot.toString("base64") },
    } satisfies StoredHistory);
  }
}

async function truncate(path: string, length: number): Promise<void> {
  const file = await openRegularFile(path, constants.O_WRONLY);
  try {
    await file.truncate(length);
  } finally {
    await file.close();
  }
}

interface StoredHistory {
  readonly committed: readonly string[];
  readonly origin: { readonly zxid: string; readonly snapshot: string } | undefined;
}

/** A damaged record counts as missing, so that it does not stop a server whose own files are intact. */
async function readRecord<T>(path: string, decode: (value: never) => T): Promise<T | undefined> {
  const text = await readOptional(path);
  try {
    return text === undefined ? undefined : decode(JSON.parse(text) as never);
  } catch {
    return undefined;
  }
}

/** @param prefix the part of the paths before their times */
async function keepNewest(prefix: string, count: number, remove: (path: string) => Promise<void>): Promise<void> {
  const dir = dirname(prefix);
  const names = (await readdir(dir)).filter((name) => name.split(/\d{8}T\d{6}/)[0] === basename(prefix)).sort();
  for (const name of names.slice(0, -count)) await remove(join(dir, name));
}
