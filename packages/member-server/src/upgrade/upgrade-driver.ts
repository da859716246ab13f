import { ok } from "@mesolite/base";
import { advanceUpgrade, judgeUpgradeTurn, upgradeOf, upgradeText, upgradeWitnesses } from "@mesolite/membership";
import { clusterStatus } from "../http/status-routes.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";

/** Observes the machine whose turn it is, and advances the upgrade. Every master does that, so an upgrade needs no leader. */
export class UpgradeDriver {
  readonly #context: SettingsContext;
  #watched: { readonly key: string; phase?: string | undefined; changedMs: number; respondedMs: number } | undefined;

  constructor(context: SettingsContext) {
    this.#context = context;
  }

  async step(): Promise<void> {
    const { store, replica, machines, log } = this.#context;
    const state = store.current;
    const turn = state.upgrade?.turn;
    // The timeouts start again, because a master without a quorum may be the one that is cut off.
    if (!turn || !store.hasQuorum || !replica.isMember) return void (this.#watched = undefined);
    const report = (await machines.survey(state.machines.filter(({ id }) => id === turn.machineId))).get(turn.machineId)?.report;
    const [key, phase, nowMs] = [JSON.stringify(turn), report?.installation.turn?.state, performance.now()];
    if (this.#watched?.key !== key) this.#watched = { key, changedMs: nowMs, respondedMs: nowMs };
    const watched = this.#watched;
    if (report) watched.respondedMs = nowMs;
    if (phase !== undefined && phase !== watched.phase) [watched.phase, watched.changedMs] = [phase, nowMs];
    const facts =
      phase === "prepared" && !turn.mayInstall ? await clusterStatus(this.#context, upgradeWitnesses(state)) : undefined;
    const times = { silentMs: nowMs - watched.respondedMs, unchangedMs: nowMs - watched.changedMs };
    const event = judgeUpgradeTurn(state, { report, facts, ...times });
    if (!event) return;
    const upgrade = upgradeOf(await store.change((latest) => ok(advanceUpgrade(latest, turn, event))));
    if (upgrade && event.kind !== "cleared") log[upgrade.state === "failed" ? "warn" : "info"](upgradeText(upgrade));
  }
}
