import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterWarning, MachineReport, RestoreReport } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { storeKeys } from "@mesolite/marathon";
import { mastersOf, resendShares } from "@mesolite/membership";
import { silentLog } from "@mesolite/runtime";
import { readTextIfExists, writeFileAtomically, writeIfChanged, writeJson } from "../machine/machine-files.ts";
import type { MasterContext } from "../masters/open-master.ts";
import type { DataLoss } from "../zookeeper/damage/server-data.ts";
import type { ManagedZooKeeper } from "../zookeeper/managed-zookeeper.ts";
import { type Backup, encodeArchive } from "./archive.ts";
import { BackupError } from "./backup-error.ts";
import { previewRebuild } from "./restore.ts";
import { keepBackup, listBackups } from "./saved-backups.ts";
import { seedStore } from "./seed.ts";

const code = "zookeeperDamaged";
const frameworkIdIntervalMs = 60_000;
const surveyIntervalMs = 5_000;
const restoreTimeoutMs = 180_000;

/** The names of the other masters, by the state of their data. */
type Peers = Readonly<Record<"serving" | "intact" | "damaged" | "silent", string[]>>;

/**
 * Handles a ZooKeeper server that has lost transactions. The server stays stopped, so it cannot vote, no leader can kill the tasks
 * that its data lacks, and no backup of that data is saved. It copies the data as soon as the other servers have a quorum. The
 * operator chooses any way forward that loses a recorded transaction.
 */
export class LossRecovery {
  /** While the server waits, the last transaction that it had committed, for the machine's report. */
  lostZxid: string | undefined;
  readonly #context: MasterContext;
  readonly #ensemble: ManagedZooKeeper;
  /** Marathon recognizes its volumes by its framework ID, so the ID must survive the loss of ZooKeeper's data. */
  readonly #frameworkIdFile: string;
  /** The framework ID that must be written to ZooKeeper before Marathon starts. */
  readonly #pendingIdFile: string;
  #nextIdRequestMs = 0;
  #nextSurveyMs = 0;
  #hasDamagedPeer = false;
  #warning: string | undefined;

  constructor(context: MasterContext, ensemble: ManagedZooKeeper) {
    this.#context = context;
    this.#ensemble = ensemble;
    this.#frameworkIdFile = join(dirname(context.layout.machine), "framework-id");
    this.#pendingIdFile = `${this.#frameworkIdFile}.pending`;
  }

  warnings(): ClusterWarning[] {
    return this.#warning === undefined ? [] : [{ code, text: this.#warning }];
  }

  /** False while `recordFrameworkId` needs another attempt. */
  get hasFrameworkId(): boolean {
    return this.#nextIdRequestMs > 0;
  }

  async hasLoss(): Promise<boolean> {
    return (await this.#ensemble.data.loss()) !== undefined;
  }

  /**
   * Empties a damaged server if the other servers can supply the data.
   * @returns whether the server must stay stopped
   */
  async mustWait(stopServer: () => Promise<void>): Promise<boolean> {
    const { log } = this.#context;
    const { data } = this.#ensemble;
    const loss = await data.loss();
    if (loss) {
      const peers = await this.#peers();
      if (peers.serving.length === 0) {
        const warning = `ZooKeeper has lost data: ${loss.reason}. It stays stopped, and tasks and volumes are left as they are. ${await this.#remedy(loss, peers)}`;
        if (warning !== this.#warning) log.warn(warning);
        this.#warning = warning;
        this.lostZxid = (await data.lastCommitted())?.toString();
        return true;
      }
      await stopServer();
      const kept = await data.discard();
      log.warn(
        `ZooKeeper has lost data: ${loss.reason}. It copies the data from the other masters. Its previous files are in ${kept}`,
      );
    }
    this.#warning = this.lostZxid = undefined;
    return false;
  }

  /**
   * Makes this server the only voter if all other masters have lost data, and it has every transaction that they have recorded.
   * They cannot form a quorum, and get their votes back when they have copied the data.
   */
  async leadIfOnlyIntact(stopDaemons: () => Promise<void>): Promise<void> {
    const { store, log } = this.#context;
    if (store.hasQuorum) return;
    // A survey waits for machines that are off, which must not delay the start of the daemons.
    if (performance.now() >= this.#nextSurveyMs) {
      this.#nextSurveyMs = performance.now() + surveyIntervalMs;
      void this.#survey().then((peers) => (this.#hasDamagedPeer = peers.some(({ report }) => conditionOf(report) === "damaged")));
    }
    if (!this.#hasDamagedPeer) return;
    this.#hasDamagedPeer = false;
    const [peers, { state, voters }] = [await this.#survey(), await this.#ensemble.status()];
    const lost = peers.map(({ report }) => report?.zookeeperLostZxid ?? "");
    if (state !== "down" || voters.length < 2 || voters.length > peers.length + 1 || !lost.every((zxid) => /^\d+$/.test(zxid)))
      return;
    const { loss, lastZxid } = await this.#ensemble.data.plan();
    if (loss !== undefined || lastZxid === undefined || lost.some((zxid) => BigInt(zxid) > lastZxid)) return;
    log.warn("ZooKeeper has lost data on all other masters. They will copy it from this one");
    await stopDaemons();
    await this.#ensemble.recover();
  }

  /**
   * Returns the consequences of `cluster recover` for a damaged server.
   * @throws BackupError `conflict` if another master has better data
   */
  async recoveryWarnings(): Promise<ClusterWarning[]> {
    const loss = await this.#ensemble.data.loss();
    if (!loss) return [];
    const peers = await this.#peers();
    if (peers.serving.length + peers.intact.length > 0) await this.#refuse(loss, peers);
    const text = `The cluster continues with ${remainderOf(loss)}. Marathon kills the tasks that this data lacks. Their volumes are retained, and an app gets them back when you deploy it again`;
    return [{ code, text }];
  }

  /**
   * Makes the stopped server the only voter, even if it has lost data.
   * @returns the directory with a copy of the server's previous files
   */
  async recover(): Promise<string> {
    const acceptsLoss = await this.hasLoss();
    if (acceptsLoss) await this.#prepareRollback();
    return this.#ensemble.recover({ acceptsLoss });
  }

  /** @throws BackupError `wrongCluster`, or `conflict` unless all masters have lost data */
  async previewRestore(backup: Backup): Promise<RestoreReport> {
    const [loss, peers] = [await this.#ensemble.data.loss(), await this.#peers()];
    if (!loss) throw new BackupError("conflict", "ZooKeeper has been repaired in the meantime. Nothing was changed");
    if (peers.serving.length + peers.intact.length + peers.silent.length > 0) await this.#refuse(loss, peers);
    return previewRebuild(this.#context, backup);
  }

  /** Replaces the data of the stopped server with a seed, as `init --restore` does. The other masters then copy from it. */
  async restore(backup: Backup): Promise<void> {
    const { layout, store, log } = this.#context;
    if (!(await this.hasLoss())) throw new BackupError("conflict", "Another restore is in progress. Nothing was changed");
    await this.#prepareRollback();
    await writeFileAtomically(layout.seedStores, await encodeArchive(backup));
    await writeJson(layout.seed, store.current);
    log.warn(`Restoring a backup. The damaged files of ZooKeeper are in ${await this.#ensemble.data.setAside("before-restore")}`);
  }

  /** @throws BackupError `restoreFailed` if no Marathon leads in time after a restore */
  async waitForMarathon(): Promise<void> {
    for (const deadlineMs = performance.now() + restoreTimeoutMs; performance.now() < deadlineMs; await sleep(500))
      if (
        await this.#context
          .marathon(2_000)
          .leader()
          .then(Boolean, () => false)
      )
        return;
    throw new BackupError("restoreFailed", "The restore has not finished yet, and continues. See `mesolite cluster status`");
  }

  /** Call this regularly while Marathon is running. It never fails. */
  async recordFrameworkId(): Promise<void> {
    if (performance.now() < this.#nextIdRequestMs) return;
    this.#nextIdRequestMs = performance.now() + frameworkIdIntervalMs;
    try {
      const { frameworkId } = await this.#context.marathon(2_000).info();
      if (frameworkId) return await writeIfChanged(this.#frameworkIdFile, frameworkId);
    } catch (error) {
      this.#context.log.debug(`Cannot record Marathon's framework ID: ${errorMessage(error)}`);
    }
    this.#nextIdRequestMs = 0;
  }

  /** Completes a recovery or a restore. Marathon must not start before this has succeeded. */
  async restoreFrameworkId(): Promise<void> {
    const id = await readTextIfExists(this.#pendingIdFile);
    if (id === undefined) return;
    const context = this.#context;
    await context.store.change(resendShares);
    const put = { key: storeKeys.frameworkId, value: Buffer.from(JSON.stringify(id)) };
    await seedStore({ zookeeper: context.zookeeper(), log: silentLog }, "marathon", [], [put]);
    await rm(this.#pendingIdFile);
  }

  async #prepareRollback(): Promise<void> {
    const id = await readTextIfExists(this.#frameworkIdFile);
    if (id) await writeIfChanged(this.#pendingIdFile, id);
    const last = await this.#lastBackup();
    if (last !== undefined) this.#context.log.info(`The backup ${last} is kept as ${await keepBackup(this.#context, last)}`);
  }

  async #lastBackup(): Promise<string | undefined> {
    return (await listBackups(this.#context.layout)).find(({ kind }) => kind === "scheduled")?.name;
  }

  async #survey(): Promise<{ readonly name: string; readonly report: MachineReport | undefined }[]> {
    const { store, config, machines } = this.#context;
    const others = mastersOf(store.current).filter(({ id, state }) => id !== config.id && state === "member");
    const observations = await machines.survey(others);
    return others.map(({ id, name }) => ({ name, report: observations.get(id)?.report }));
  }

  async #peers(): Promise<Peers> {
    const peers: Peers = { serving: [], intact: [], damaged: [], silent: [] };
    for (const { name, report } of await this.#survey()) peers[conditionOf(report)].push(name);
    return peers;
  }

  async #refuse(loss: DataLoss, peers: Peers): Promise<never> {
    const problem = `ZooKeeper on ${this.#context.config.name} has lost data that another master may still have`;
    throw new BackupError("conflict", `${problem}. ${await this.#remedy(loss, peers)}. Nothing was changed`);
  }

  async #remedy(loss: DataLoss, { serving, intact, damaged, silent }: Peers): Promise<string> {
    const { name } = this.#context.config;
    const recover = "`sudo mesolite cluster recover`";
    const better = [...serving, ...intact, ...silent];
    if (better.length > 0) {
      const start = silent.length > 0 ? ` Start ${silent.join(" and ")}.` : "";
      return `It copies the data when the other masters have a quorum.${start} If they have none after a few minutes, run ${recover} on ${better[0]}`;
    }
    const last = await this.#lastBackup();
    // With several masters, the command may reach one that does not have this backup.
    const command =
      damaged.length > 0
        ? `\`sudo mesolite restore ${this.#context.layout.backups}/${last}\` on ${name}`
        : `\`mesolite restore --from ${last}\``;
    const restore =
      last === undefined
        ? "There is no scheduled backup. If you have a backup file, run `mesolite restore FILE`"
        : `To return to the last scheduled backup, run ${command}`;
    return `${restore}. To continue with ${remainderOf(loss)}, run ${recover} on ${name}`;
  }
}

function conditionOf(report: MachineReport | undefined): keyof Peers {
  if (!report) return "silent";
  if (report.warnings.some((warning) => warning.code === code)) return "damaged";
  // A master that is restoring a backup starts Marathon only when ZooKeeper has all of it.
  const isComplete = report.components.some(({ name }) => name === "marathon");
  return isComplete && (report.zookeeper === "leader" || report.zookeeper === "follower") ? "serving" : "intact";
}

function remainderOf({ lastAtMs }: DataLoss): string {
  return lastAtMs === undefined
    ? "the data that is left, which may be none"
    : `the data up to ${new Date(lastAtMs).toISOString()}`;
}
