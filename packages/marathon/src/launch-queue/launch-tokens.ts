import { countLaunchTokens } from "../state/launch-limits.ts";
import { wantRevive } from "../state/revive-state.ts";
import { setTimer, type Turn } from "../turn.ts";

/**
 * Refills the launch tokens, which throttle launches. The bucket is refilled at each interval, and each task that starts running
 * returns one token.
 */
export function refreshLaunchTokens(turn: Turn): void {
  const { config } = turn.state;
  turn.state.usedLaunchTokens = 0;
  turn.state.launchTokensByRole.clear();
  reviveIfThrottled(turn);
  setTimer(turn, "launch-tokens", turn.nowMs + config.launchTokenRefreshIntervalMs, { kind: "launchTokens" });
}

export function returnLaunchToken(turn: Turn, role: string): void {
  countLaunchTokens(turn.state, role, -1);
  reviveIfThrottled(turn);
}

function reviveIfThrottled(turn: Turn): void {
  const { revive, subscribedRoles } = turn.state;
  if (!revive.ranOutOfTokens) return;
  revive.ranOutOfTokens = false;
  for (const role of subscribedRoles) wantRevive(turn, role);
}
