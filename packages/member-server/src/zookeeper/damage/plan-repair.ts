/** Pure decisions about a server's files. */
import type { Database, Run } from "./read-database.ts";

/** What the member daemon knows about its server, independently of the server's files. */
export interface History {
  /** For each recent epoch, the last transaction that the server was seen to have committed. Oldest first. */
  readonly committed: readonly bigint[];
  /** The empty snapshot with which this server created the ensemble. A young ensemble has no other snapshot. */
  readonly origin?: { readonly zxid: bigint; readonly snapshot: Buffer } | undefined;
}

/** The changes after which a server starts with the longest sequence of transactions that has no gap. */
export interface Repair {
  /** Why committed transactions are missing even then. Undefined if the repair loses nothing. */
  readonly loss: string | undefined;
  /** The files to shorten. A length of 0 removes the file. */
  readonly cuts: readonly { readonly name: string; readonly length: number }[];
  /** The snapshot to write again. */
  readonly origin?: History["origin"];
  /** The last transaction that remains. Undefined if no data remains. */
  readonly lastZxid?: bigint;
  /** The time of that transaction, if a log has it. */
  readonly lastAtMs?: number | undefined;
}

export function epochOf(zxid: bigint): number {
  return Number(zxid >> 32n);
}

/** The transactions of an epoch are numbered from 1. */
export function counterOf(zxid: bigint): number {
  return Number(BigInt.asUintN(32, zxid));
}

export const noDataLoss = "its snapshots and transaction logs are missing";

export function planRepair({ snapshot, damagedSnapshots, logs }: Database, history: History): Repair {
  const hasHistory = history.committed.length > 0;
  const firstLogged = logs.flatMap(({ runs }) => runs)[0]?.first;
  // The first election starts the epoch after that of the origin.
  const origin =
    !snapshot && history.origin && (firstLogged ?? history.origin.zxid) <= history.origin.zxid + 0x1_0000_0001n
      ? history.origin
      : undefined;
  const base = (snapshot ?? origin)?.zxid;
  const cuts = damagedSnapshots.map(({ name }) => ({ name, length: 0 }));
  if (base === undefined) {
    cuts.push(...logs.map(({ name }) => ({ name, length: 0 })));
    return { cuts, loss: cuts.length > 0 ? "it has no intact snapshot" : hasHistory ? noDataLoss : undefined };
  }

  // A snapshot that was copied from the leader can have transactions that are in no log.
  const expected = [...history.committed, ...damagedSnapshots.map(({ zxid }) => zxid)];
  let lastZxid = base;
  let lastAtMs: number | undefined;
  let loss: string | undefined;
  const continues = ({ first }: Run): boolean =>
    first <= lastZxid + 1n || (counterOf(first) === 1 && !expected.some((zxid) => zxid > lastZxid && zxid < first));
  for (const { name, runs, end } of logs) {
    let length = 0;
    for (const run of runs) {
      if (!continues(run)) loss ??= `transactions are missing before or in ${name}`;
      if (loss !== undefined) break;
      if (run.last >= lastZxid) [lastZxid, lastAtMs] = [run.last, run.lastAtMs];
      length = run.endOffset;
    }
    const isInSnapshot = (runs.at(-1)?.last ?? base) < base;
    if (hasHistory ? end === "corrupt" && !isInSnapshot : end !== "clean") loss ??= `${name} is corrupt`;
    if (end !== "clean" || length !== runs.at(-1)?.endOffset) cuts.push({ name, length });
  }
  if ((hasHistory ? history.committed : expected).some((zxid) => zxid > lastZxid))
    loss ??= "its last transaction log is missing or incomplete";
  return { loss, cuts, origin, lastZxid, lastAtMs };
}

export interface Epochs {
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
}

/** More elections than can pass without a transaction. */
const maxEpochLead = 100_000;

/**
 * Returns epochs with which the server starts. Elections compare the current epoch first, so a doubtful one is replaced by the
 * lowest that fits the data.
 * @param stored NaN stands for a missing or invalid file
 * @param configVersion the version of the ensemble's configuration, which is ahead of the data after a recovery
 */
export function repairedEpochs(stored: Epochs, lastZxid: bigint, configVersion: bigint): Epochs {
  const limit = Math.max(epochOf(lastZxid), epochOf(configVersion)) + maxEpochLead;
  const accepted = stored.acceptedEpoch <= limit ? stored.acceptedEpoch : undefined;
  const isPlausible = stored.currentEpoch >= epochOf(lastZxid) && stored.currentEpoch <= (accepted ?? limit);
  const currentEpoch = isPlausible ? stored.currentEpoch : epochOf(lastZxid);
  return { acceptedEpoch: Math.max(accepted ?? 0, currentEpoch), currentEpoch };
}
