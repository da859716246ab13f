/** A replacement that must start on the machine of its predecessor may not fit beside it. The predecessor then stops first. */
import { scalarTotal } from "@mesolite/resources";
import { isSameMachine, occupiesHost, requiredHostsOf } from "../matching/pinned-hosts.ts";
import { type Instance, isNew, isScheduled, isStopping, isUnreachable } from "../model/instance.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { retireInstances } from "../scaling/scale-app.ts";
import { definitionOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";

/** A full machine sends no offer, so only time shows that there is no room. */
const offerWaitMs = 10_000;

/** @param isReady whether every launched instance of the new version works */
export function makeRoom(turn: Turn, app: App, isReady: boolean): void {
  const { state, nowMs } = turn;
  const hosts = isReady && state.hostPins.has(app.id) ? requiredHostsOf(state, app) : undefined;
  const [all, queued] = [hosts ? state.instances.ofApp(app.id) : [], state.queue.get(app.id)];
  const waiting = all.filter((one) => isNew(app, one) && isScheduled(one));
  // An instance that has had a task did fit.
  if (waiting.length === 0 || waiting.some(({ task }) => task) || all.some(isStopping) || unavailableSecrets(state, app)) return;
  const atMs = Math.max(state.startedAtMs, ...all.map(({ sinceMs }) => sinceMs)) + offerWaitMs;
  if (nowMs < atMs) return setTimer(turn, `room/${app.id}`, atMs, { kind: "steadyCheck", appId: app.id });
  const freesEnough = (old: Instance): boolean => {
    const free = queued?.stats.lastOffers.get(old.agent?.agentId ?? "")?.offer.resources ?? [];
    return (["cpus", "mem", "disk", "gpus"] as const).every(
      (name) => app[name] <= (definitionOf(state, old)?.[name] ?? 0) + (scalarTotal(free, name) ?? 0),
    );
  };
  const blocking = all
    .filter((one) => !isNew(app, one) && occupiesHost(one) && !isUnreachable(one))
    .find((old) => hosts?.some((host) => isSameMachine(host, old.agent)) && freesEnough(old));
  if (blocking) retireInstances(turn, app.id, [blocking]);
}
