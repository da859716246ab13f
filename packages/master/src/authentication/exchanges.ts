import type { AuthenticationEnded } from "../events.ts";
import type { MasterMessage, MessageReceived } from "../protocol/inbound.ts";
import { parsePid } from "../protocol/pid.ts";
import { clearTimer, count, log, logPeer, send, setTimer, type Turn } from "../turn.ts";

// Who authenticates over libprocess. The exchange itself is the shell's, for it needs the secrets, and what a core is told is recorded.

/**
 * Mesolite's own bound. An exchange takes milliseconds: when a master is elected, the agents of the largest cluster have some hundreds
 * under way. Beyond it the oldest is dropped; its peer begins again after its own timeout.
 */
const mostOpen = 1_000;

/** Likewise: pids that one who knows a secret can make up. Those of the largest cluster are fewer; the oldest would have to authenticate again. */
const mostAuthenticated = 100_000;

/** Somebody at `from` asks on behalf of the agent or scheduler driver at `pid`, which is another process on the same machine. */
export function beginAuthentication(turn: Turn, from: string, pid: string): void {
  count(turn, "messages_authenticate");
  const { state } = turn;
  const timeoutMs = state.flags.authenticationTimeoutMs;
  if (timeoutMs === undefined) return refuse(turn, from, "No authenticator loaded");
  const client = parsePid(pid);
  if (client === undefined || client.ip !== parsePid(from)?.ip)
    return refuse(turn, from, "The pid to authenticate is not on the sender's host");
  state.authenticated.delete(pid);
  drop(turn, pid);
  for (const oldest of state.authenticating.keys()) {
    if (state.authenticating.size < mostOpen) break;
    drop(turn, oldest);
  }
  const number = ++state.authentications;
  state.authenticating.set(pid, { number });
  turn.effects.push({ kind: "authenticate", pid, number, from });
  setTimer(turn, timeoutMs, { kind: "authenticationTimedOut", pid });
}

function refuse(turn: Turn, from: string, error: string): void {
  logPeer(turn, from, `Cannot authenticate ${from}: ${error}`);
  send(turn, from, { name: "mesos.internal.AuthenticationErrorMessage", body: { error } });
}

function drop(turn: Turn, pid: string): void {
  const open = turn.state.authenticating.get(pid);
  if (!open) return;
  turn.state.authenticating.delete(pid);
  clearTimer(turn, { kind: "authenticationTimedOut", pid });
  turn.effects.push({ kind: "endAuthentication", number: open.number });
}

/** @returns the registration that has waited for this */
export function authenticationEnded(turn: Turn, event: AuthenticationEnded): MessageReceived | undefined {
  const { pid, number, principal, problem } = event;
  const { authenticating, authenticated } = turn.state;
  const open = authenticating.get(pid);
  if (open?.number !== number) return undefined; // Another was begun since.
  authenticating.delete(pid);
  clearTimer(turn, { kind: "authenticationTimedOut", pid });
  if (principal === undefined) logPeer(turn, pid, `Authentication of ${pid} was unsuccessful: ${problem}`);
  else {
    log(turn, "info", `Successfully authenticated principal '${principal}' at ${pid}`);
    for (const oldest of authenticated.keys()) {
      if (authenticated.size < mostAuthenticated) break;
      authenticated.delete(oldest);
    }
    authenticated.set(pid, principal);
    turn.effects.push({ kind: "link", to: pid }); // Its break is how one is forgotten that never registers.
  }
  return open.waiting;
}

/** @returns the registration that has waited for this */
export function authenticationTimedOut(turn: Turn, pid: string): MessageReceived | undefined {
  const open = turn.state.authenticating.get(pid);
  drop(turn, pid);
  if (open) logPeer(turn, pid, `Authentication of ${pid} timed out (--authentication_v0_timeout)`);
  return open?.waiting;
}

/** Whoever was at the pid is gone: the next one there has to authenticate itself. */
export function forgetAuthentication(turn: Turn, pid: string): void {
  turn.state.authenticated.delete(pid);
}

/** Holds a registration back whose sender is being authenticated. @returns true for one that waits from now on */
export function awaitAuthentication({ state: { authenticating } }: Turn, event: MessageReceived): boolean {
  const open = authenticating.get(event.from);
  if (!open || !isRegistration(event.message)) return false;
  authenticating.set(event.from, { ...open, waiting: event });
  return true;
}

function isRegistration(message: MasterMessage): boolean {
  switch (message.name) {
    case "mesos.internal.RegisterSlaveMessage":
    case "mesos.internal.ReregisterSlaveMessage":
    case "mesos.internal.RegisterFrameworkMessage":
    case "mesos.internal.ReregisterFrameworkMessage":
      return true;
    case "mesos.scheduler.Call":
      return message.body.type === "SUBSCRIBE";
    default:
      return false;
  }
}
