import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters, takeBack } from "../offers/give-back.ts";
import { withdrawFromFramework } from "../offers/inverse-offers.ts";
import { failoverTimeoutMs } from "../state/framework-info.ts";
import { noConnection } from "../state/framework.ts";
import { count, log, logPeer, setTimer, type Turn } from "../turn.ts";
import { forgetConnection } from "./connection.ts";
import { removeFramework } from "./remove.ts";
import { putFramework } from "./sync.ts";

/** A scheduler's stream ended. */
export function streamClosed(turn: Turn, streamId: string): void {
  disconnect(turn, turn.state.frameworksByStream.get(streamId));
}

/** So long after a link was made again its next break is news: longer than an attempt to connect takes. */
const mendingMs = 30_000;

/**
 * The link to a scheduler's driver broke. That may be all that broke, and the driver, whose own link stands, would wait for offers for ever:
 * the link is made once more, which fails at once where nobody listens.
 */
export function driverLinkBroken(turn: Turn, pid: string): void {
  const { frameworks, frameworksByPid } = turn.state;
  const framework = frameworks.get(frameworksByPid.get(pid) ?? "");
  if (framework?.connection.kind !== "driver") return;
  const { connection } = framework;
  if (turn.nowMs - (connection.mendedAtMs ?? -Infinity) < mendingMs) return driverDisconnected(turn, pid);
  frameworks.set(framework.id, { ...framework, connection: { ...connection, mendedAtMs: turn.nowMs } });
  turn.effects.push({ kind: "link", to: pid });
  takeBack(turn, offersOfFramework(turn, framework.id)); // Some may have been lost on their way.
  withdrawFromFramework(turn, framework.id);
}

/** A scheduler's driver is gone. */
export function driverDisconnected(turn: Turn, pid: string): void {
  disconnect(turn, turn.state.frameworksByPid.get(pid));
}

/** A framework's scheduler is gone: no more offers, and its failover timer runs. */
function disconnect(turn: Turn, frameworkId: string | undefined): void {
  const framework = turn.state.frameworks.get(frameworkId ?? "");
  if (!framework) return; // Closed from here, or of a former life.
  const timeoutMs = failoverTimeoutMs(framework.info);
  log(
    turn,
    "info",
    `Framework ${framework.id} (${framework.info.name}) disconnected; its failover timeout is ${timeoutMs / 1_000} s`,
  );
  forgetConnection(turn, framework.connection);
  putFramework(turn, { ...framework, phase: "disconnected", connection: noConnection(framework) });
  const offers = offersOfFramework(turn, framework.id);
  takeBack(turn, offers);
  forgetDeclineFilters(turn, offers);
  withdrawFromFramework(turn, framework.id);
  setTimer(turn, timeoutMs, { kind: "failoverTimedOut", frameworkId: framework.id });
}

export function failoverTimedOut(turn: Turn, frameworkId: string): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (framework?.phase === "disconnected" || framework?.phase === "recovered") {
    removeFramework(turn, framework, "its failover timeout expired");
  }
}

/** A driver aborts: its framework is offered nothing more. Its tasks go on, and the failover timer begins when the driver's process ends. */
export function deactivateFramework(turn: Turn, pid: string, frameworkId: string): void {
  count(turn, "messages_deactivate_framework");
  const framework = turn.state.frameworks.get(frameworkId);
  if (!framework || turn.state.frameworksByPid.get(pid) !== frameworkId)
    return logPeer(
      turn,
      pid,
      `Ignoring a request from ${pid} to deactivate framework ${frameworkId}, which is not registered at that address`,
    );
  log(turn, "info", `Framework ${frameworkId} (${framework.info.name}) deactivated: its driver aborted`);
  putFramework(turn, { ...framework, phase: "inactive" });
  const offers = offersOfFramework(turn, frameworkId);
  takeBack(turn, offers);
  forgetDeclineFilters(turn, offers);
  withdrawFromFramework(turn, frameworkId);
}
