import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type BackupRepository, errorMessage } from "@mesolite/base";
import { nextAfter, type RepositoryCheck } from "@mesolite/marathon/volume-backups";
import {
  checkRepository,
  checkRunner,
  type DamagedFiles,
  damageText,
  findLostFiles,
  incompleteSnapshots,
  listSnapshots,
  ResticError,
} from "@mesolite/service";
import type { MarathonOptions } from "../marathon-options.ts";

/** The interval of the search for lost files, which reads only the index. */
const searchIntervalMs = 3_600_000;
const lockedDelayMs = 30_000;
/** Checks outside the schedule take at most a fifth of the time. */
const restFactor = 4;
/** A part of a large repository may have hundreds of gigabytes. */
const timeoutMs = 20 * 3_600_000;
/** A storage that has lost data deserves attention, also after a complete repair. */
const reportedMs = 86_400_000;

interface Parts {
  readonly options: Pick<MarathonOptions, "repositoryCheck" | "dataDir">;
  readonly signal: AbortSignal;
  readonly repair: (files: DamagedFiles) => Promise<void>;
  readonly report: (check: RepositoryCheck) => void;
}

/** Checks a repository on the schedule and after failures, has it repaired, and keeps track of the snapshots that lack data. */
export class RepositoryChecker {
  readonly #parts: Parts;
  readonly #restic: { readonly cacheDir: string; readonly signal: AbortSignal; readonly timeoutMs: number };
  #check: RepositoryCheck;
  #failure: string | undefined;
  #readDueMs: number;
  /** These two are on the monotonic clock. */
  #searchDueMs = 0;
  #restedAtMs = 0;
  #isRequested = false;

  constructor(parts: Parts, location: string, stored: RepositoryCheck | undefined) {
    this.#parts = parts;
    this.#restic = { cacheDir: join(parts.options.dataDir, "restic-check-cache"), signal: parts.signal, timeoutMs };
    const atMs = Date.now();
    this.#check = stored?.location === location ? stored : { location, atMs, damagedIds: [], read: { atMs, part: 0 } };
    this.#readDueMs = this.#nextReadMs();
  }

  /** Asks for a check outside the schedule. */
  request(): void {
    this.#isRequested = true;
  }

  get isDue(): boolean {
    const isWanted = this.#isRequested || (this.#failure === undefined && Date.now() >= this.#readDueMs);
    return performance.now() >= Math.min(this.#searchDueMs, isWanted ? this.#restedAtMs : Infinity);
  }

  /** Never rejects. Nothing may be pruned meanwhile. */
  async run(repository: BackupRepository): Promise<void> {
    const [startMs, isRequested] = [performance.now(), this.#isRequested];
    const clearCache = (): Promise<void> => rm(this.#restic.cacheDir, { recursive: true, force: true });
    let delayMs = searchIntervalMs;
    this.#isRequested = false;
    try {
      await clearCache();
      try {
        await this.#inspect(repository, isRequested);
      } finally {
        await clearCache();
      }
      this.#failure = undefined;
    } catch (error) {
      this.#failure = errorMessage(error);
      if (error instanceof ResticError && (error.isRetryable || error.code === "unreachable")) delayMs = lockedDelayMs;
    }
    const restMs = Math.min(searchIntervalMs, restFactor * (performance.now() - startMs));
    this.#restedAtMs = performance.now() + (isRequested ? restMs : 0);
    this.#searchDueMs = performance.now() + Math.max(delayMs, restMs);
    this.#update({});
  }

  async #inspect(repository: BackupRepository, isRequested: boolean): Promise<void> {
    const lost = await findLostFiles(checkRunner(repository, this.#restic));
    const files = new Map([...corruptFiles(this.#check), ...lost]);
    const isDamaged = files.size > 0 || this.#check.damage?.isRepaired === false;
    if (isDamaged) await this.#repair(repository, files);
    const reads = Date.now() >= this.#readDueMs;
    if (!reads && (isDamaged || !isRequested)) return;
    const parts = this.#parts.options.repositoryCheck?.parts ?? 1;
    const part = ((this.#check.read?.part ?? 0) % parts) + 1;
    const found = await checkRepository(repository, reads ? `${part}/${parts}` : undefined, this.#restic);
    if (reads) this.#update({ read: { atMs: Date.now(), part }, otherError: found.otherError });
    this.#readDueMs = this.#nextReadMs();
    // Known losses are repaired again only on the schedule, which finds files that the operator has put back.
    if (found.files.size > 0 || (found.lacksData && (reads || this.#check.damagedIds.length === 0)))
      await this.#repair(repository, found.files);
    else this.#update({ damagedIds: found.lacksData ? await this.#damagedIds(repository) : [] });
  }

  async #repair(repository: BackupRepository, files: DamagedFiles): Promise<void> {
    const text = files.size > 0 ? damageText(files) : (this.#check.damage?.text ?? "its index lacks data");
    const corruptPacks = [...files].flatMap(([id, fault]) => (fault === "corrupt" ? id : []));
    this.#update({ corruptPacks, damage: { atMs: Date.now(), text, isRepaired: false } });
    await this.#parts.repair(files);
    const left = await findLostFiles(checkRunner(repository, this.#restic));
    if (left.size > 0) throw new Error(`After the repair, ${damageText(left)}`);
    this.#failure = undefined;
    this.#update({ corruptPacks: undefined });
    this.#update({ damagedIds: await this.#damagedIds(repository), damage: { atMs: Date.now(), text, isRepaired: true } });
  }

  async #damagedIds(repository: BackupRepository): Promise<readonly string[]> {
    // The snapshots of one volume tend to share their damage, so they are bisected together.
    const snapshots = (await listSnapshots(repository, this.#restic)).map(({ id, tags }) => `${tags.slice(0, 2).join()} ${id}`);
    return incompleteSnapshots(
      repository,
      snapshots.sort().map((text) => text.slice(-64)),
      this.#restic,
    );
  }

  #nextReadMs(): number {
    const cron = this.#parts.options.repositoryCheck?.cron;
    return (cron && nextAfter({ cron, timezone: "UTC" }, Math.min(this.#check.read?.atMs ?? 0, Date.now()))) || Infinity;
  }

  #update(change: Partial<RepositoryCheck>): void {
    const check = { ...this.#check, ...change, atMs: Date.now() };
    if (check.damage?.isRepaired && check.damagedIds.length === 0 && check.atMs - check.damage.atMs > reportedMs)
      check.damage = undefined;
    this.#check = { ...check, problem: problemOf(check, this.#failure) };
    this.#parts.report(this.#check);
  }
}

export function corruptFiles(check: RepositoryCheck | undefined): DamagedFiles {
  return new Map(check?.corruptPacks?.map((id) => [id, "corrupt"]));
}

function problemOf({ damage, damagedIds, otherError }: RepositoryCheck, failure: string | undefined): string | undefined {
  if (damage?.isRepaired === false)
    return `The backup repository is damaged: ${damage.text}. ${failure === undefined ? "Marathon is repairing it" : `The repair failed, and is being retried. ${failure}`}`;
  const ids = `${damagedIds
    .slice(0, 5)
    .map((id) => id.slice(0, 8))
    .join(", ")}${damagedIds.length > 5 ? ` and ${damagedIds.length - 5} more` : ""}`;
  const sentences = [
    damage && `The backup repository was damaged, and has been repaired: ${damage.text}. Check the storage and its expiry rules`,
    ids &&
      `These backups cannot be restored: ${ids}. No space is freed until they expire, or you remove them with \`restic forget\``,
    otherError && `The backup repository has an error that Marathon cannot repair: ${otherError}. Run \`restic check\``,
    failure && `The backup repository could not be checked. ${failure}`,
  ];
  return sentences.filter(Boolean).join(". ") || undefined;
}
