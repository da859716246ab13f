import type { FrameworkInfo } from "@mesolite/wire";
import { logPeer, send, type Turn } from "../turn.ts";

/**
 * Rejects an unauthenticated agent if authentication is required. Mesos only logs this. The error message sent here lets a
 * Mesolite agent log why it is waiting; Mesos agents drop it.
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

/** Defaults the framework's principal to the one that its driver authenticated as. */
export function withPrincipal({ state }: Turn, pid: string, info: FrameworkInfo): FrameworkInfo {
  const principal = info.principal ?? state.authenticated.get(pid);
  return principal === info.principal ? info : { ...info, principal };
}
