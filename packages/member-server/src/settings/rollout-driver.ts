import { ok, spanText } from "@mesolite/base";
import { finishTurn, type Rollout, settingsChanges, type TurnOutcome } from "@mesolite/membership";
import type { MemberContext } from "../member-context.ts";
import type { MachineLink } from "../masters/machine-link.ts";

/** A machine that has not responded for this long is skipped. */
const maxSilenceMs = 15_000;
/** A machine that has responded in its turn may be rebooting, and its result is worth waiting for. */
const maxRebootMs = 90_000;
/** Longer than a failed start and the return to the previous settings together. */
const maxTurnMs = 420_000;

type Context = Pick<MemberContext, "store" | "log"> & { readonly machines: Pick<MachineLink, "settingsOf"> };

/** Observes the machine whose turn it is, and ends the turn. Every master does that, so a rollout needs no leader. */
export class RolloutDriver {
  readonly #context: Context;
  #watched: { readonly revision: number; readonly sinceMs: number; respondedMs?: number } | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Restarts the timeouts. A master without a quorum may be the one that is cut off. */
  pause(): void {
    this.#watched = undefined;
  }

  async step(): Promise<void> {
    const { store, log } = this.#context;
    const rollout = store.current.settings?.rollout;
    const outcome = rollout && (await this.#observe(rollout));
    if (!outcome) return;
    const [change] = settingsChanges(await store.change((state) => ok(finishTurn(state, rollout.turn.revision, outcome))));
    if (change?.state === "applied") log.info(`Applied the settings of ${change.by}: ${change.summary}`);
    if (change?.state === "rolledBack") log.warn(`Rolled back the settings of ${change.by} (${change.summary}): ${change.error}`);
  }

  async #observe({ turn: { machineId, revision }, skipped }: Rollout): Promise<TurnOutcome | undefined> {
    const { store, machines } = this.#context;
    const machine = store.current.machines.find(({ id }) => id === machineId);
    if (!machine) return { kind: "missing" };
    if (this.#watched?.revision !== revision) this.#watched = { revision, sinceMs: performance.now() };
    const watched = this.#watched;
    const report = await machines.settingsOf(machine);
    const nowMs = performance.now();
    if (report === "missing") {
      const limitMs = skipped.some((one) => one.machine === machine.name) ? 0 : maxSilenceMs;
      const deadlineMs = watched.respondedMs === undefined ? watched.sinceMs + limitMs : watched.respondedMs + maxRebootMs;
      return nowMs >= deadlineMs ? { kind: report } : undefined;
    }
    watched.respondedMs = nowMs;
    if (report.finishedTurn?.revision === revision) {
      const { error } = report.finishedTurn;
      return error === undefined ? { kind: "done" } : { kind: "failed", error };
    }
    const error = `the machine has not applied the change within ${spanText(maxTurnMs)}. See \`mesolite cluster status\``;
    return nowMs - watched.sinceMs >= maxTurnMs ? { kind: "failed", error } : undefined;
  }
}
