import { parseRunPrincipal } from "@mesolite/base";
import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters, rescindOffers } from "../offers/recover-offers.ts";
import { rescindFrameworkInverseOffers } from "../offers/inverse-offers.ts";
import { extensionReviewIntervalMs, isExtended } from "../state/failover-progress.ts";
import { failoverTimeoutMs } from "../state/framework-info.ts";
import { noConnection } from "../state/framework.ts";
import { hasRunEnded } from "../state/run-task.ts";
import { count, log, logPeer, setTimer, type Turn } from "../turn.ts";
import { forgetConnection } from "./connection.ts";
import { removeFramework } from "./remove.ts";
import { putFramework } from "./sync.ts";

/** Handles the close of a scheduler's stream. */
export function streamClosed(turn: Turn, streamId: string): void {
  disconnect(turn, turn.state.frameworksByStream.get(streamId));
}

/**
 * If a link to a scheduler driver breaks again within this time after the master reopened it, the master considers the driver
 * disconnected. The value must be longer than a connection attempt can take.
 */
const relinkWindowMs = 30_000;

/**
 * Handles a broken link to a scheduler driver. If only the link from the master to the driver broke, the driver would not notice
 * and would wait for offers forever. The master therefore reopens the link once. That attempt fails immediately if the driver is
 * gone.
 */
export function driverLinkBroken(turn: Turn, pid: string): void {
  const { frameworks, frameworksByPid } = turn.state;
  const framework = frameworks.get(frameworksByPid.get(pid) ?? "");
  if (framework?.connection.kind !== "driver") return;
  const { connection } = framework;
  if (turn.nowMs - (connection.mendedAtMs ?? -Infinity) < relinkWindowMs) return driverDisconnected(turn, pid);
  frameworks.set(framework.id, { ...framework, connection: { ...connection, mendedAtMs: turn.nowMs } });
  turn.effects.push({ kind: "link", to: pid });
  rescindOffers(turn, offersOfFramework(turn, framework.id)); // Some offers may have been lost in transit.
  rescindFrameworkInverseOffers(turn, framework.id);
}

export function driverDisconnected(turn: Turn, pid: string): void {
  disconnect(turn, turn.state.frameworksByPid.get(pid));
}

/** Stops offers to a framework whose scheduler disconnected, and starts its failover timer. */
export function disconnect(turn: Turn, frameworkId: string | undefined): void {
  const framework = turn.state.frameworks.get(frameworkId ?? "");
  // A connection has no framework if the master itself closed the connection, or if a newer subscription has replaced it.
  if (!framework) return;
  const timeoutMs = failoverTimeoutMs(framework.info);
  log(
    turn,
    "info",
    `Framework ${framework.id} (${framework.info.name}) disconnected; its failover timeout is ${timeoutMs / 1_000} s`,
  );
  forgetConnection(turn, framework.connection);
  putFramework(turn, { ...framework, phase: "disconnected", connection: noConnection(framework) });
  const offers = offersOfFramework(turn, framework.id);
  rescindOffers(turn, offers);
  forgetDeclineFilters(turn, offers);
  rescindFrameworkInverseOffers(turn, framework.id);
  setTimer(turn, timeoutMs, { kind: "failoverTimedOut", frameworkId: framework.id });
}

export function failoverTimedOut(turn: Turn, frameworkId: string): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (framework?.phase === "recovered" && isExtended(turn.state, "agent_reregister_timeout", turn.nowMs))
    return setTimer(turn, extensionReviewIntervalMs, { kind: "failoverTimedOut", frameworkId });
  if (framework?.phase === "disconnected" || framework?.phase === "recovered") {
    removeFramework(turn, framework, "its failover timeout expired");
  }
}

/** Removes the frameworks that a task has registered, and with them their tasks. */
export function schedulerTaskEnded(turn: Turn, taskId: string): void {
  const { state } = turn;
  const own = [...state.frameworks.values()].filter(({ info }) => parseRunPrincipal(info.principal)?.taskId === taskId);
  const ended = own.filter(({ info }) => hasRunEnded(state, info.principal));
  for (const framework of ended) removeFramework(turn, framework, `the task ${taskId}, which registered it, has ended`);
  if (ended.length === own.length) state.schedulerTasks?.delete(taskId);
}

/**
 * Handles an aborted driver. The framework gets no more offers and its tasks keep running. The failover timer starts when the
 * driver's process exits.
 */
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
  rescindOffers(turn, offers);
  forgetDeclineFilters(turn, offers);
  rescindFrameworkInverseOffers(turn, frameworkId);
}
