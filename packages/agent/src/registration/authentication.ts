import { type AgentState, type Authentication, notAuthenticated } from "../state/agent-state.ts";
import type { AuthenticationEnded } from "../state/event.ts";
import { log, type Turn } from "../state/turn.ts";

/** For a new master, or one that may have forgotten this agent. */
export function forgetAuthentication({ authentication: { number } }: AgentState): Authentication {
  return { ...notAuthenticated, number: number + 1 };
}

export function mustAuthenticate({ config, authentication }: AgentState): boolean {
  return config.authentication !== undefined && !authentication.isDone;
}

/**
 * Asks the master to authenticate this agent.
 * @returns after how long the next attempt is due: as in the original, the range from which that is drawn doubles with every one
 */
export function authenticate(turn: Turn, master: string): number {
  const { state } = turn;
  const { backoffFactorMs = 0, timeoutMinMs = 0, timeoutMaxMs = 0 } = state.config.authentication ?? {};
  const { number, attempts } = state.authentication;
  state.authentication = { ...state.authentication, number: number + 1, attempts: attempts + 1 };
  turn.effects.push({ kind: "authenticate", master, number: number + 1 });
  const longestMs = Math.min(timeoutMinMs + backoffFactorMs * 2 ** (attempts + 1), timeoutMaxMs);
  return timeoutMinMs + turn.random.unit() * (longestMs - timeoutMinMs);
}

/** @returns true when this agent may register now; else the next attempt comes when this one's time is over */
export function onAuthenticationEnded(turn: Turn, { number, outcome, problem }: AuthenticationEnded): boolean {
  const { state } = turn;
  if (state.phase !== "registering" || number !== state.authentication.number || state.authentication.isDone) return false;
  switch (outcome) {
    case "completed":
      state.authentication = { ...state.authentication, isDone: true };
      log(turn, "info", `Successfully authenticated with master ${state.masterPid}`);
      return true;
    case "refused":
      tellOnce(turn, `Master ${state.masterPid} refused authentication: wrong principal or secret (--credential)`);
      return false;
    case "failed":
      tellOnce(turn, `Failed to authenticate with master ${state.masterPid}: ${problem}`);
      return false;
  }
}

/** The master does not let this agent register as it is. One with a credential was authenticated, and the master has forgotten that. */
export function onRegistrationRefused(turn: Turn, why: string): void {
  const { state } = turn;
  if (state.phase !== "registering") return;
  if (state.config.authentication) state.authentication = { ...state.authentication, isDone: false };
  else tellOnce(turn, `Master ${state.masterPid} rejected this agent: ${why}. Start the agent with --credential=FILE`);
}

function tellOnce(turn: Turn, why: string): void {
  const { authentication } = turn.state;
  if (authentication.told !== why) log(turn, "error", `${why}; still trying`);
  turn.state.authentication = { ...authentication, told: why };
}
