import { type AgentState, type Authentication, notAuthenticated } from "../state/agent-state.ts";
import type { AuthenticationEnded } from "../state/event.ts";
import { log, type Turn } from "../state/turn.ts";

/** Resets authentication for a new master, or for one that may have forgotten this agent. */
export function resetAuthentication({ authentication: { number } }: AgentState): Authentication {
  return { ...notAuthenticated, number: number + 1 };
}

export function mustAuthenticate({ config, authentication }: AgentState): boolean {
  return config.authentication !== undefined && !authentication.isDone;
}

/**
 * Starts an authentication attempt with the master.
 * @returns the delay until the next attempt. As in Apache Mesos, the delay is chosen at random from a range that doubles with
 * each attempt
 */
export function authenticate(turn: Turn, master: string): number {
  const { state } = turn;
  const { backoffFactorMs = 0, timeoutMinMs = 0, timeoutMaxMs = 0 } = state.config.authentication ?? {};
  const { number, attempts } = state.authentication;
  state.authentication = { ...state.authentication, number: number + 1, attempts: attempts + 1 };
  turn.effects.push({ kind: "authenticate", master, number: number + 1 });
  const maxMs = Math.min(timeoutMinMs + backoffFactorMs * 2 ** (attempts + 1), timeoutMaxMs);
  return timeoutMinMs + turn.random.unit() * (maxMs - timeoutMinMs);
}

/** @returns true if the agent may register now. Otherwise the next attempt starts when the current one times out */
export function onAuthenticationEnded(turn: Turn, { number, outcome, problem }: AuthenticationEnded): boolean {
  const { state } = turn;
  if (state.phase !== "registering" || number !== state.authentication.number || state.authentication.isDone) return false;
  switch (outcome) {
    case "completed":
      state.authentication = { ...state.authentication, isDone: true };
      log(turn, "info", `Successfully authenticated with master ${state.masterPid}`);
      return true;
    case "refused":
      logOnce(turn, `Master ${state.masterPid} refused authentication: wrong principal or secret (--credential)`);
      return false;
    case "failed":
      logOnce(turn, `Failed to authenticate with master ${state.masterPid}: ${problem}`);
      return false;
  }
}

/**
 * Handles a registration that the master rejected as unauthenticated. If the agent has a credential, the rejection means that the
 * master has forgotten the agent's authentication. The agent then authenticates again.
 */
export function onRegistrationRefused(turn: Turn, why: string): void {
  const { state } = turn;
  if (state.phase !== "registering") return;
  if (state.config.authentication) state.authentication = { ...state.authentication, isDone: false };
  else logOnce(turn, `Master ${state.masterPid} rejected this agent: ${why}. Start the agent with --credential=FILE`);
}

function logOnce(turn: Turn, why: string): void {
  const { authentication } = turn.state;
  if (authentication.lastLogged !== why) log(turn, "error", `${why}; still trying`);
  turn.state.authentication = { ...authentication, lastLogged: why };
}
