/** Evacuations over REST. Apache Marathon has no such routes. */
import { type Evacuation, type EvacuationList, evacuationRequestSchema, type Parsed } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { describeEvacuation } from "../evacuation/describe-evacuation.ts";
import { endEvacuation, startEvacuation } from "../evacuation/run-evacuations.ts";
import { evacuationText } from "../explain/evacuation-text.ts";
import { constraintMismatches, scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { ApiResponse } from "../messages.ts";
import { type Caller, forbiddenToEvacuate, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { violation } from "../runspec/failure.ts";
import { readJson } from "../runspec/read-json.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { type ActiveEvacuation, activeEvacuations } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";
import type { Preview, Read, Write } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";

type OtherAgent = NonNullable<Parsed<typeof evacuationRequestSchema>["otherAgents"]>[number];

/** Every change to an app is checked against all evacuations, so their number is limited. */
const maxEvacuations = 1_000;
/** Longer durations are shortened to one year, so that they stay finite. */
const maxDurationMs = 365 * 24 * 3600_000;

function evacuationJson(now: ReadContext, evacuation: ActiveEvacuation, caller: Caller): Evacuation {
  const { agentId, startedAtMs, force } = evacuation;
  const canView = viewOf(now.state, caller);
  const apps = describeEvacuation(now, evacuation).sort((a, b) => (a.appId < b.appId ? -1 : 1));
  return {
    agentId,
    startedAt: timestampOf(startedAtMs),
    force,
    remaining: apps.reduce((sum, { status, instances }) => (status === "kept" ? sum : sum + instances), 0),
    apps: apps
      .filter(({ appId }) => canView(appId))
      .map(({ host: _host, ...app }) => ({ ...app, text: evacuationText(app) })),
  };
}

function notFound(agentId: string): ApiResponse {
  return refusalResponse({ kind: "notFound", code: "notFound", message: `An evacuation of agent '${agentId}' does not exist` });
}

export const listEvacuations: Read = (state, _params, request, nowMs) =>
  json<EvacuationList>({
    evacuations: [...state.evacuations.values()].map((evacuation) => evacuationJson({ state, nowMs }, evacuation, request)),
  });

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

/** Returns the evacuation that a request describes, without starting it. */
function requested(...[state, [agentId = ""], request, nowMs]: Parameters<Preview>): Result<ActiveEvacuation, Refusal> {
  const refusal = forbiddenToEvacuate(state, request);
  if (refusal) return err(refusal);
  if (!/^\w[\w.-]{0,199}$/.test(agentId))
    return err({ kind: "invalid", violations: [violation("/agentId", "is not a valid agent ID")] });
  const body = readJson(evacuationRequestSchema, request.body ?? {});
  if (!body.ok) return body;
  const known = state.evacuations.get(agentId);
  if (!known && state.evacuations.size >= maxEvacuations) {
    const message = `The limit of ${maxEvacuations} evacuations is reached. Delete those that have finished`;
    return err({ kind: "conflict", code: "conflict", message });
  }
  const { force, jobTimeoutSeconds, maxGracePeriodSeconds, keepResident, whileDeactivated, otherAgents } = body.value;
  const record = {
    agentId,
    startedAtMs: known?.startedAtMs ?? nowMs,
    force,
    jobTimeoutMs: Math.min(jobTimeoutSeconds * 1000, maxDurationMs),
    maxGracePeriodMs: maxGracePeriodSeconds === undefined ? undefined : Math.min(maxGracePeriodSeconds * 1000, maxDurationMs),
    keepResident,
    whileDeactivated: whileDeactivated || undefined,
    unmovableApps: [],
  };
  const instanceIds = (known ?? activeEvacuations([record], state.instances).get(agentId))?.instanceIds ?? new Map();
  const unmovableApps = [...instanceIds.keys()].filter((appId: string) => {
    const app = specOf(state, appId);
    return app && otherAgents?.every((agent) => !couldRun(state, app, agent));
  });
  return ok({ ...record, unmovableApps, instanceIds });
}

export const putEvacuation: { readonly write: Write; readonly preview: Preview } = {
  write: (turn, params, request) => {
    const evacuation = requested(turn.state, params, request, turn.nowMs);
    if (!evacuation.ok) return refusalResponse(evacuation.error);
    const isNew = !turn.state.evacuations.has(evacuation.value.agentId);
    startEvacuation(turn, evacuation.value);
    return json(evacuationJson(turn, evacuation.value, request), isNew ? 201 : 200);
  },
  preview: (state, params, request, nowMs) => {
    const evacuation = requested(state, params, request, nowMs);
    return evacuation.ok ? json(evacuationJson({ state, nowMs }, evacuation.value, request)) : refusalResponse(evacuation.error);
  },
};

export const deleteEvacuation: Write = (turn, [agentId = ""], request) => {
  const evacuation = turn.state.evacuations.get(agentId);
  if (!evacuation) return notFound(agentId);
  const refusal = request.isInternal ? undefined : forbiddenToEvacuate(turn.state, request);
  if (refusal) return refusalResponse(refusal);
  endEvacuation(turn, evacuation);
  return { status: 204 };
};
