import type { AppState } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import type { Mismatch } from "../model/mismatch.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type CauseData, causesOf } from "./causes.ts";
import { causesAmong, visiblePart } from "./diagnose.ts";
import { missingHostData, missingHostDataText } from "../volumes/missing-host-data.ts";
import { renderCause } from "./messages.ts";
import { mismatchText } from "./fit-messages.ts";
import { type VolumeProblem, volumeProblemOf } from "./volume-causes.ts";
import { volumeProblemText } from "./volume-messages.ts";

type Kind = CauseData["kind"];

/** The causes that explain each state best, in order of preference. */
const preferredKinds: Readonly<Partial<Record<AppState, readonly Kind[]>>> = {
  failed: ["tasksFail"],
  complete: ["complete"],
  crashing: ["tasksFail", "backingOff"],
  delayed: ["tasksFail", "backingOff"],
  unhealthy: ["unhealthy"],
  unreachable: ["waitsForVolumeOperation", "waitsForMigration", "unreachable", "waitsForData"],
  waiting: [
    "notConnected",
    "waitsForSecrets",
    "waitsForContent",
    "waitsForVolumeOperation",
    "waitsForMigration",
    "newerVolumeCopy",
    "oldVolumeCopy",
    "waitsForData",
    "offersDoNotFit",
    "waitsForHostData",
    "waitsForOwner",
    "waitsForSidecar",
    "namedVolume",
    "noOffers",
    "noAgentMatches",
    "agentsWithoutInstance",
    "waitsForDeployment",
    "dataOfEndedTask",
  ],
  deploying: ["waitsForPromotion", "migrating", "healthUnknown", "notReady", "starting", "notSteady"],
};

/**
 * Returns one line that explains an app's state. Unlike a full explanation, it needs nothing from the master or the agents, so a
 * list can have one for each app.
 */
export function mainReason(
  state: MarathonState,
  app: App,
  current: AppState,
  nowMs: number,
  canView: CanView,
): string | undefined {
  if (current === "suspended" || current === "scheduled") return undefined;
  const ofVolume = volumeProblemOf(state, app, nowMs);
  if (ofVolume && (current === "running" || isBlocking(ofVolume))) return oneLine(volumeProblemText(ofVolume));
  if (current === "running") return undefined;
  const lost = missingHostData(state, app);
  if (lost) return oneLine(missingHostDataText(lost));
  const causes = causesOf(state, app, nowMs).filter(({ kind }) => kind !== "nothingToLaunch");
  const [cause = causes[0]] = (preferredKinds[current] ?? []).flatMap((kind) => causes.filter((one) => one.kind === kind));
  if (cause === undefined) return undefined;
  const closest = cause.kind === "offersDoNotFit" ? closestOffer(state, app) : [];
  if (closest.length > 0) return oneLine(`no offer fits: ${closest.map(mismatchText).join("; ")}`);
  if (cause.kind === "tasksFail" && cause.message !== "")
    return oneLine(`the last task failed: ${cause.message.split("\n\n", 1)[0]}`);
  return oneLine(renderCause(visiblePart(cause, canView), nowMs).text);
}

function isBlocking(problem: VolumeProblem): boolean {
  return problem.kind === "waitsForData" || problem.usedMiB > (problem.sizeMiB ?? Infinity);
}

/** Returns the mismatches of the recent offer that has the fewest. */
function closestOffer({ queue }: MarathonState, app: App): readonly Mismatch[] {
  let closest: readonly Mismatch[] = [];
  for (const offer of queue.get(app.id)?.stats.lastOffers.values() ?? []) {
    const mismatches = causesAmong(offer.mismatches);
    if (closest.length === 0 || mismatches.length < closest.length) closest = mismatches;
  }
  return closest;
}
