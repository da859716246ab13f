/** Evacuations over REST. Apache Marathon has no such routes. */
import {
  type Evacuation,
  type EvacuationList,
  type EvacuationRequest,
  type Volume,
  evacuationRequestSchema,
  type Parsed,
} from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { describeEvacuation } from "../evacuation/describe-evacuation.ts";
import { evacuatedVolumes, isPending, moveObstacle, volumesByAgent } from "../evacuation/evacuate-volumes.ts";
import { cancelDrain, endDrain, instancesLeft, startDrain } from "../evacuation/run-drains.ts";
import { evacuationText } from "../explain/evacuation-text.ts";
import { constraintMismatches, scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { ApiRequestEvent, ApiResponse } from "../messages.ts";
import { type Caller, forbiddenToEvacuate, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { violation } from "../runspec/failure.ts";
import { readJson } from "../runspec/read-json.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { type ActiveEvacuation, activeEvacuations, type EvacuationRecord } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";
import type { Preview, Read, Write } from "./request.ts";
import { errorResponse, flag, json, refusalResponse } from "./responses.ts";
import { operationJson } from "./volume-operations.ts";

type OtherAgent = NonNullable<Parsed<typeof evacuationRequestSchema>["otherAgents"]>[number];

/** Every change to an app is checked against all evacuations, so their number is limited. */
const maxEvacuations = 1_000;
/** Longer durations are shortened to one year, so that they stay finite. */
const maxDurationMs = 365 * 24 * 3600_000;

/** A dry run checks this many moves, because each check reads all volumes. */
const maxCheckedMoves = 20;

function evacuationJson(
  now: ReadContext,
  evacuation: ActiveEvacuation,
  caller: Caller,
  byAgent: ReadonlyMap<string, readonly Volume[]> = volumesByAgent(now.state),
): Evacuation {
  const { agentId, startedAtMs, force, deadline, drain, watch } = evacuation;
  const canView = viewOf(now.state, caller);
  const apps = describeEvacuation(now, evacuation).sort((a, b) => (a.appId < b.appId ? -1 : 1));
  const volumes = evacuatedVolumes(now.state, evacuation, byAgent);
  const manual = drain?.manualBecause;
  return {
    agentId,
    startedAt: timestampOf(startedAtMs),
    force,
    remaining: instancesLeft(apps) + volumes.filter(isPending).length,
    options: optionsOf(evacuation, now.nowMs),
    step: manual === undefined ? drain?.step : undefined,
    problem: manual === undefined ? watch?.rejection?.text : `Marathon cannot deactivate and drain the agent, because ${manual}`,
    deadline: deadline && timestampOf(deadline.atMs),
    agentState: watch?.agentState,
    apps: apps.filter(({ appId }) => canView(appId)).map(({ host: _host, ...app }) => ({ ...app, text: evacuationText(app) })),
    volumes: volumes
      .filter(({ volume }) => canView(volume.name ?? volume.appId))
      .map(({ volume, status, message, operation }, index) => {
        const isChecked = now.isDryRun && status === "waiting" && index < maxCheckedMoves;
        const obstacle = isChecked ? moveObstacle(now, evacuation, volume) : undefined;
        return {
          id: volume.id,
          owner: volume.name ?? volume.appId,
          containerPath: volume.containerPath,
          status: obstacle === undefined ? status : "failed",
          message: obstacle ?? message,
          operation: operation && operationJson(now.state, operation, canView),
        };
      }),
  };
}

function optionsOf(record: EvacuationRecord, nowMs: number): NonNullable<Evacuation["options"]> {
  const { drain, deadline, force, keepResident, maxGracePeriodMs } = record;
  return {
    lastStep: drain?.lastStep,
    timeoutSeconds: deadline && Math.max(0, deadline.atMs - nowMs) / 1000,
    forceAfterTimeout: deadline?.forces ?? false,
    moveVolumes: record.moveVolumes ?? false,
    leaveData: record.leaveData ?? false,
    force,
    jobTimeoutSeconds: record.jobTimeoutMs / 1000,
    maxGracePeriodSeconds: maxGracePeriodMs === undefined ? undefined : maxGracePeriodMs / 1000,
    keepResident,
    whileDeactivated: record.whileDeactivated === true && drain?.step !== "deactivating",
  };
}

function notFound(agentId: string): ApiResponse {
  return refusalResponse({ kind: "notFound", code: "notFound", message: `An evacuation of agent '${agentId}' does not exist` });
}

export const listEvacuations: Read = (state, _params, request, nowMs) => {
  const byAgent = state.evacuations.size > 0 ? volumesByAgent(state) : undefined;
  return json<EvacuationList>({
    evacuations: [...state.evacuations.values()].map((one) => evacuationJson({ state, nowMs }, one, request, byAgent)),
  });
};

export const getEvacuation: Read = (state, [agentId = ""], request, nowMs) => {
  const evacuation = state.evacuations.get(agentId);
  return evacuation ? json(evacuationJson({ state, nowMs }, evacuation, request)) : notFound(agentId);
};

/** Whether the agent could run the app if the agent were empty. */
function couldRun(state: MarathonState, app: App, { attributes, resources, ...agent }: OtherAgent): boolean {
  if (resources && scalarNames.some((name) => wantedAmount(app, name) > (resources[name] ?? 0))) return false;
  const asText = Object.entries(attributes).map(([name, value]) => ({ name, type: "TEXT" as const, text: { value } }));
  return constraintMismatches(app, { ...agent, attributes: asText }, [], state.homeRegion).length === 0;
}

/** Returns an error response unless the master has been asked about the caller's permissions, and has denied none. */
function refusedByMaster(
  { drainFacts: facts }: ApiRequestEvent,
  lastStep?: EvacuationRequest["lastStep"],
): ApiResponse | undefined {
  if (!facts || (facts.lastStep ?? lastStep) !== lastStep)
    return errorResponse(400, "badRequest", "The request for a drain must be JSON in UTF-8, of at most 500 kB");
  if (facts.error !== undefined)
    return errorResponse(503, "unavailable", `Cannot check your permissions on the master: ${facts.error}`);
  return facts.denial === undefined ? undefined : refusalResponse({ kind: "forbidden", message: facts.denial });
}

function limitedMs(seconds: number): number {
  return Math.min(seconds * 1000, maxDurationMs);
}

/** Returns the evacuation that a request describes, without starting it. */
function requested(...[state, [agentId = ""], request, nowMs]: Parameters<Preview>): Result<ActiveEvacuation, ApiResponse> {
  const refusal = forbiddenToEvacuate(state, request);
  if (refusal) return err(refusalResponse(refusal));
  if (!/^\w[\w.-]{0,199}$/.test(agentId))
    return err(refusalResponse({ kind: "invalid", violations: [violation("/agentId", "is not a valid agent ID")] }));
  const body = readJson(evacuationRequestSchema, request.body ?? {});
  if (!body.ok) return err(refusalResponse(body.error));
  const known = state.evacuations.get(agentId);
  if (!known && state.evacuations.size >= maxEvacuations)
    return err(
      errorResponse(409, "conflict", `The limit of ${maxEvacuations} evacuations is reached. Delete those that have finished`),
    );
  const { lastStep, timeoutSeconds, forceAfterTimeout: forces, maxGracePeriodSeconds, whileDeactivated, ...options } = body.value;
  if (forces && timeoutSeconds === undefined)
    return err(refusalResponse({ kind: "invalid", violations: [violation("/forceAfterTimeout", "requires timeoutSeconds")] }));
  const refused = lastStep && refusedByMaster(request, lastStep);
  if (refused) return err(refused);
  const { manualBecause, agentState } = request.drainFacts ?? {};
  const otherAgents = options.otherAgents ?? request.drainFacts?.otherAgents;
  const step = whileDeactivated && manualBecause !== undefined ? "evacuating" : "deactivating";
  const record: EvacuationRecord = {
    agentId,
    startedAtMs: known?.startedAtMs ?? nowMs,
    force: options.force,
    jobTimeoutMs: limitedMs(options.jobTimeoutSeconds),
    maxGracePeriodMs: maxGracePeriodSeconds === undefined ? undefined : limitedMs(maxGracePeriodSeconds),
    keepResident: options.keepResident || lastStep === "markGone",
    whileDeactivated: whileDeactivated || lastStep !== undefined || undefined,
    unmovableApps: [],
    deadline: timeoutSeconds === undefined ? undefined : { atMs: nowMs + limitedMs(timeoutSeconds), forces },
    leaveData: options.leaveData || undefined,
    // Forgetting the option in a second command must not abandon the volumes.
    moveVolumes: (options.moveVolumes ?? known?.moveVolumes) || undefined,
    volumeMove: known?.volumeMove,
    drain: lastStep && { lastStep, step, manualBecause },
  };
  const instanceIds = (known ?? activeEvacuations([record], state.instances).get(agentId))?.instanceIds ?? new Map();
  const unmovableApps = [...instanceIds.keys()].filter((appId: string) => {
    const app = specOf(state, appId);
    return app && otherAgents?.every((agent) => !couldRun(state, app, agent));
  });
  return ok({ ...record, unmovableApps, instanceIds, watch: { agentState } });
}

export const putEvacuation: { readonly write: Write; readonly preview: Preview } = {
  write: (turn, params, request) => {
    const evacuation = requested(turn.state, params, request, turn.nowMs);
    if (!evacuation.ok) return evacuation.error;
    const isNew = !turn.state.evacuations.has(evacuation.value.agentId);
    startDrain(turn, evacuation.value);
    return json(evacuationJson(turn, evacuation.value, request), isNew ? 201 : 200);
  },
  preview: (state, params, request, nowMs) => {
    const evacuation = requested(state, params, request, nowMs);
    return evacuation.ok ? json(evacuationJson({ state, nowMs, isDryRun: true }, evacuation.value, request)) : evacuation.error;
  },
};

export const deleteEvacuation: Write = (turn, [agentId = ""], request) => {
  const evacuation = turn.state.evacuations.get(agentId);
  if (!evacuation) return notFound(agentId);
  const refusal = forbiddenToEvacuate(turn.state, request);
  if (refusal) return refusalResponse(refusal);
  const { drain } = evacuation;
  if (drain && drain.manualBecause === undefined && flag(request.query, "reactivate")) {
    const refused = refusedByMaster(request);
    if (refused) return refused;
    if (request.drainFacts?.manualBecause === undefined) {
      cancelDrain(turn, evacuation, drain);
      return { status: 202 };
    }
  }
  endDrain(turn, evacuation);
  return { status: 204 };
};
