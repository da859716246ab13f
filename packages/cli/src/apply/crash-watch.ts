import type { AppSummary } from "@mesolite/api";

/** How long an app may keep crashing. Many apps exit until their database accepts connections, so dependants get more time. */
const [crashLimitMs, dependantCrashLimitMs] = [10_000, 60_000];
/**
 * An app has recovered when it has run twice as long as between its last two crashes, within these limits. Marathon counts its
 * release as failed until it has run for ten seconds.
 */
const [minRecoveryMs, maxRecoveryMs] = [11_000, 20_000];

type Sample = Pick<AppSummary, "id" | "state" | "restarts" | "running">;

interface Crashes {
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  readonly recoveryMs: number;
  /** The last time at which the app crashed or had no running instance. */
  readonly downAtMs: number;
}

/** Tells a crash loop from an app that needs a few attempts to start, by the samples that a waiting command takes. */
export class CrashWatch {
  readonly #samples = new Map<string, Sample>();
  readonly #crashes = new Map<string, Crashes>();
  #sampledAtMs = 0;

  record(samples: readonly Sample[], nowMs: number): void {
    this.#sampledAtMs = nowMs;
    const present = new Set(samples.map(({ id }) => id));
    for (const id of this.#crashes.keys()) if (!present.has(id)) this.#crashes.delete(id);
    for (const sample of samples) {
      const { id, state, restarts, running } = sample;
      const [before, known] = [this.#samples.get(id), this.#crashes.get(id)];
      this.#samples.set(id, sample);
      if (state === "complete" || state === "failed" || state === "suspended") this.#crashes.delete(id);
      else if (before ? restarts > before.restarts : isFailing(sample)) {
        const recoveryMs = Math.min(maxRecoveryMs, Math.max(minRecoveryMs, 2 * (nowMs - (known?.lastAtMs ?? nowMs))));
        this.#crashes.set(id, { firstAtMs: known?.firstAtMs ?? nowMs, lastAtMs: nowMs, recoveryMs, downAtMs: nowMs });
      } else if (known && running === 0) this.#crashes.set(id, { ...known, downAtMs: nowMs });
    }
  }

  /** Returns the apps that have crashed, and have not run long enough since. */
  unstable(nowMs: number): readonly string[] {
    return [...this.#crashes].flatMap(([id, { downAtMs, recoveryMs }]) => (nowMs < downAtMs + recoveryMs ? id : []));
  }

  /** Whether the app is down because its current version fails, and its time is up. */
  isOverdue(id: string, hasDependencies: boolean): boolean {
    const { firstAtMs = 0, downAtMs = 0 } = this.#crashes.get(id) ?? {};
    if (downAtMs < this.#sampledAtMs || !isFailing(this.#samples.get(id))) return false;
    return downAtMs - firstAtMs >= (hasDependencies ? dependantCrashLimitMs : crashLimitMs);
  }
}

function isFailing(sample: Sample | undefined): boolean {
  return sample?.state === "crashing" || sample?.state === "delayed";
}
