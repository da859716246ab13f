import { migrateStore } from "@mesolite/base";
import { startProbing } from "./agents/probe.ts";
import type { Started } from "./events.ts";
import { pauseForRecovery } from "./offers/allocator-recovery.ts";
import { allocatorQuota } from "./operator-calls/update-quota.ts";
import { recoverAdoption } from "./registry/adopted-registry.ts";
import { openMigrationWindow } from "./registry/migration-window.ts";
import { migrations, recoverRegistry } from "./registry/recover.ts";
import { putMaster, putWeight } from "./registry/registry.ts";
import { expectOutdatedFrameworks, recoveryTimeoutMs } from "./registry/restored-registry.ts";
import { updatePreemptibleRoles } from "./sharing/preemptible-roles.ts";
import { reviewIntervalMs, scheduleReview } from "./sharing/requests.ts";
import { recordFailoverProgress } from "./state/failover-progress.ts";
import { log, persist, setTimer, type Turn } from "./turn.ts";
import { recoverUsage } from "./usage/ledger.ts";

/** Handles the first event: this master becomes the leader and recovers its state from the registry. */
export function start(turn: Turn, started: Started): void {
  const { contents, puts } = migrateStore(migrations, started.recovered);
  const event = { ...started, recovered: contents };
  turn.puts.push(...puts);
  const { state, allocator, nowMs } = turn;
  state.masterInfo = event.masterInfo;
  state.flags = event.flags;
  state.started = true;
  state.startedAtMs = nowMs;
  state.electedAtMs = nowMs;
  recoverRegistry(state, event.recovered);
  recoverUsage(turn, event.recovered);
  openMigrationWindow(turn, event.recovered);
  expectOutdatedFrameworks(turn, event.recovered);
  recoverAdoption(turn, event.recovered);
  applyInitialWeights(turn, event.flags.weights);
  allocator.updateWeights(state.weights);
  for (const [role, config] of state.quotas) allocator.updateQuota(role, allocatorQuota(config));
  pauseForRecovery(turn);
  persist(turn, putMaster(event.masterInfo));
  setTimer(turn, event.flags.allocationIntervalMs, { kind: "allocationDue", batch: true });
  setTimer(turn, event.flags.registryGcIntervalMs, { kind: "registryGcDue" });
  if (event.flags.preemptibleRoles.length > 0) scheduleReview(turn, reviewIntervalMs);
  updatePreemptibleRoles(turn);
  startProbing(turn);
  if (event.flags.adaptiveTimeouts.length > 0) state.failover = { timeouts: event.flags.adaptiveTimeouts, endsAtMs: nowMs };
  recordFailoverProgress(state, nowMs);
  const expected = state.recoveredAgents.size;
  const timeoutMs = recoveryTimeoutMs(turn, event.recovered);
  if (expected > 0) setTimer(turn, timeoutMs, { kind: "recoveredAgentsTimedOut" });
  log(
    turn,
    "info",
    `Master ${event.masterInfo.id} elected as leader; waiting for ${expected} agents in the registry to reregister`,
  );
}

/** Applies --weights only if the registry has no weights yet. After that, operators change weights through the API. */
function applyInitialWeights(turn: Turn, given: Readonly<Record<string, number>>): void {
  const { weights } = turn.state;
  const entries = Object.entries(given);
  if (weights.size > 0) {
    const isOutdated = entries.some(([role, weight]) => weights.get(role) !== weight);
    if (isOutdated) log(turn, "warn", "Ignoring --weights: the registry already contains different weights");
    return;
  }
  for (const [role, weight] of entries) weights.set(role, weight);
  persist(turn, ...entries.map(([role, weight]) => putWeight(role, weight)));
}
