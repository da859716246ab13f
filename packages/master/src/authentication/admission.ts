import type { FrameworkInfo } from "@mesolite/wire";
import { logPeer, send, type Turn } from "../turn.ts";

/**
 * Rejects an unauthenticated agent if authentication is required. A Mesos master only logs the rejection. This master also sends
 * an error message, so that a Mesolite agent can log why it is waiting. Mesos agents ignore that message.
 * @param what "registration" or "re-registration"
 */
export function rejectUnauthenticatedAgent(turn: Turn, from: string, what: string): boolean {
  const { flags, authenticated } = turn.state;
  if (flags.mustAuthenticate?.agents !== true || authenticated.has(from)) return false;
  logPeer(turn, from, `Refusing ${what} of agent at ${from} because it is not authenticated`);
  const error = `Agent at ${from} is not authenticated`;
  send(turn, from, { name: "mesos.internal.AuthenticationErrorMessage", body: { error } });
  return true;
}

/** Returns an error if the scheduler driver at `pid` is not properly authenticated. The wording matches Mesos. */
export function driverAuthenticationProblem({ state }: Turn, pid: string, { principal }: FrameworkInfo): string | undefined {
  const authenticated = state.authenticated.get(pid);
  if (authenticated === undefined)
    return state.flags.mustAuthenticate?.frameworks === true ? `Framework at ${pid} is not authenticated` : undefined;
  if (principal === undefined || principal === authenticated) return undefined;
  return `Framework principal '${principal}' does not match authenticated principal '${authenticated}'`;
}

/** If the framework names no principal, fills in the principal that its scheduler driver authenticated as. */
export function withPrincipal({ state }: Turn, pid: string, info: FrameworkInfo): FrameworkInfo {
  const principal = info.principal ?? state.authenticated.get(pid);
  return principal === info.principal ? info : { ...info, principal };
}
