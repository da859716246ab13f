import type { AuthenticationEnded } from "../events.ts";
import type { MasterMessage, MessageReceived } from "../protocol/inbound.ts";
import { parsePid } from "../protocol/pid.ts";
import { clearTimer, count, log, logPeer, send, setTimer, type Turn } from "../turn.ts";

// Tracks authentication over libprocess. The challenge-response exchange itself runs in the master server, outside this state
// machine. The exchange needs the secrets, and they must not reach the state machine, whose inputs are all recorded for replay.

/**
 * The maximum number of authentication exchanges in progress (specific to Mesolite). An exchange takes milliseconds, so even the
 * largest cluster has only a few hundred in progress after an election. Beyond the limit, the oldest exchange is dropped, and its
 * peer retries after its own timeout.
 */
const maxOpenExchanges = 1_000;

/**
 * The maximum number of authenticated pids to remember. A limit is needed because a client with a valid secret can make up any
 * number of pids. Even the largest cluster stays below the limit. If the limit is exceeded, the oldest pid is forgotten and must
 * authenticate again.
 */
const maxAuthenticated = 100_000;

/**
 * Starts an exchange. The sender `from` acts on behalf of the agent or scheduler driver at `pid`, which is another actor on the
 * same host.
 */
export function beginAuthentication(turn: Turn, from: string, pid: string): void {
  count(turn, "messages_authenticate");
  const { state } = turn;
  const timeoutMs = state.flags.authenticationTimeoutMs;
  if (timeoutMs === undefined) return reject(turn, from, "No authenticator loaded");
  const client = parsePid(pid);
  if (client === undefined || client.ip !== parsePid(from)?.ip)
    return reject(turn, from, "The pid to authenticate must have the same IP address as the sender");
  state.authenticated.delete(pid);
  drop(turn, pid);
  for (const oldest of state.authenticating.keys()) {
    if (state.authenticating.size < maxOpenExchanges) break;
    drop(turn, oldest);
  }
  const number = ++state.authentications;
  state.authenticating.set(pid, { number });
  turn.effects.push({ kind: "authenticate", pid, number, from });
  setTimer(turn, timeoutMs, { kind: "authenticationTimedOut", pid });
}

function reject(turn: Turn, from: string, error: string): void {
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

/** @returns the registration that was waiting for this authentication, if any */
export function authenticationEnded(turn: Turn, event: AuthenticationEnded): MessageReceived | undefined {
  const { pid, number, principal, problem } = event;
  const { authenticating, authenticated } = turn.state;
  const open = authenticating.get(pid);
  if (open?.number !== number) return undefined; // A newer exchange has superseded this one.
  authenticating.delete(pid);
  clearTimer(turn, { kind: "authenticationTimedOut", pid });
  if (principal === undefined) logPeer(turn, pid, `Authentication of ${pid} was unsuccessful: ${problem}`);
  else {
    log(turn, "info", `Successfully authenticated principal '${principal}' at ${pid}`);
    for (const oldest of authenticated.keys()) {
      if (authenticated.size < maxAuthenticated) break;
      authenticated.delete(oldest);
    }
    authenticated.set(pid, principal);
    turn.effects.push({ kind: "link", to: pid }); // Link to the peer, so that a disconnect clears the entry even if it never registers.
  }
  return open.waiting;
}

/** @returns the registration that was waiting for this authentication, if any */
export function authenticationTimedOut(turn: Turn, pid: string): MessageReceived | undefined {
  const open = turn.state.authenticating.get(pid);
  drop(turn, pid);
  if (open) logPeer(turn, pid, `Authentication of ${pid} timed out (--authentication_v0_timeout)`);
  return open?.waiting;
}

/** Call when the process at `pid` is gone, so that the next process at that address must authenticate again. */
export function forgetAuthentication(turn: Turn, pid: string): void {
  turn.state.authenticated.delete(pid);
}

/**
 * Defers a registration whose sender is still authenticating.
 * @returns true if the registration was deferred
 */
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
