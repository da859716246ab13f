import type { AppPlan, Difference, MasterProblem, Objection, Plan } from "@mesolite/api";
import { capacityOf } from "../dry-run/agent-sizes.ts";
import type { AvailableCapacity } from "../dry-run/available-capacity.ts";
import { summarizeChange } from "../dry-run/change-summary.ts";
import { obstaclesOf } from "../dry-run/obstacles.ts";
import type { PlacementResult } from "../dry-run/placement-result.ts";
import { plannedPreemptions, preemptionLookupOf } from "../dry-run/preemptions.ts";
import { simulateDeployment } from "../dry-run/simulate-deployment.ts";
import type { SimulatedCluster } from "../dry-run/simulated-cluster.ts";
import { unreplacedCount } from "../dry-run/unreplaced-count.ts";
import { needsOf } from "../explain/diagnose.ts";
import { explainPlacement } from "../explain/explain.ts";
import { renderMasterProblem, type WithoutProblem } from "../explain/messages.ts";
import type { ApiRequestEvent, Query } from "../messages.ts";
import { stepJson } from "../model/deployment.ts";
import { viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReadContext } from "../turn.ts";
import { errorResponse, refusalResponse } from "./responses.ts";
import { type DryRun, type DryRunResponse, type Preemptions, withFixedResponse } from "./dry-run.ts";
import { arrayPieces } from "./json-pieces.ts";
import type { Change, Params } from "./request.ts";
import { findObjections, refusalOf } from "../objections/find-objections.ts";
import { hiddenDataLookups } from "../objections/hidden-data.ts";
import { type HasContent, missingContent, outages } from "../objections/outages.ts";
import type { ReviewedChange } from "../objections/reviewed-change.ts";
import { masked } from "../objections/variables.ts";
import type { PlanAdditions } from "./change-state.ts";
import { withCommonHeaders } from "./find-route.ts";
import { uploadLookups } from "../volumes/upload-changes.ts";

/**
 * Implements `?dryRun=true`: prepares the change as usual, but only reports what the change would do. A dry run does not modify
 * the state. It runs in the gaps between events, so it does not block other changes.
 */
export function* dryRunChange(
  state: MarathonState,
  change: Change,
  params: Params,
  request: ApiRequestEvent,
  nowMs: number,
  hasContent?: HasContent,
): Sliced<DryRun> {
  // Use a shallow copy of the state, so that the root group stays the same throughout the dry run. The copy has its own random
  // generator, so that the dry run does not affect the IDs and ports that the core generates.
  const now: ReadContext = { state: { ...state, random: state.random.copy() }, nowMs, isDryRun: true };
  const { update, preview, projects = new Map(), objections: first = [] } = yield* change(now, params, request);
  if (update === undefined) return withFixedResponse(errorResponse(400, "badRequest", unsupportedMessage));
  if (!update.ok) return withFixedResponse(refusalResponse(update.error));
  const { plan } = update.value.deployment;
  const launched = Object.values(plan.change.apps).flatMap(({ after }) => (after && after.instances > 0 ? after.role : []));
  const secrets = preview && new Map([...state.secrets, ...preview.secrets.map((secret) => [secret.name, secret] as const)]);
  const then = secrets ? { ...now, state: { ...now.state, secrets } } : now;
  const reviewed: ReviewedChange = {
    state: now.state,
    update: update.value,
    projects,
    canView: viewOf(state, request),
    principal: request.principal,
  };
  return {
    roles: [...new Set(launched)],
    uploads: [...uploadLookups(now.state, plan), ...(yield* hiddenDataLookups(reviewed))],
    *respond(capacities, preemptions, uploadChecks) {
      const objections = [
        ...first,
        ...(yield* findObjections({ ...reviewed, uploadChecks })),
        ...(yield* missingContent(reviewed, hasContent)),
      ];
      return yield* planResponse(then, reviewed, capacities, preemptions, request.query, { ...preview?.plan, objections });
    },
  };
}

const unsupportedMessage =
  "dryRun is not supported for this request, because it stops tasks or a deployment without changing an app or group";

function* planResponse(
  now: ReadContext,
  reviewed: ReviewedChange,
  capacities: readonly AvailableCapacity[] | WithoutProblem<MasterProblem>,
  preemptions: Preemptions | undefined,
  query: Query,
  additions: PlanAdditions & { readonly objections: readonly Objection[] },
): Sliced<DryRunResponse> {
  const { update, canView } = reviewed;
  const { steps, lockedBy, apps, groups } = yield* summarizeChange(now, update);
  const isKnown = !("code" in capacities);
  const prediction = new Map(preemptions?.appIds.map((id, i) => [id, preemptions.requests[i] ?? []]));
  const simulation = isKnown ? yield* simulateDeployment(now, update.deployment.plan, capacities, prediction) : undefined;
  // An older `apply` stores the secrets of a project after its dry run, so a missing secret must not hide another obstacle.
  const lacksSecrets = [...(simulation?.outcomes.values() ?? [])].some(
    ({ lack, stopped }) => lack?.kind === "waitsForSecrets" && stopped.length > 0,
  );
  const withSecrets =
    isKnown && lacksSecrets ? yield* simulateDeployment(now, update.deployment.plan, capacities, prediction, true) : simulation;
  const mayPreempt = isKnown && !preemptions && capacities.some(({ canPreempt }) => canPreempt);
  const lookup = withSecrets && mayPreempt ? yield* preemptionLookupOf(withSecrets) : undefined;
  const isCutShort = preemptions?.isComplete === false && [...(simulation?.outcomes.values() ?? [])].some(needsExplanation);
  const problem = isKnown ? (simulation?.stage.isExhausted || isCutShort ? exhausted : undefined) : capacities;
  const problemDetail = problem && renderMasterProblem(problem);
  const excluded = isKnown ? (capacities[0]?.excluded ?? []) : undefined;
  const plans: AppPlan[] = [];
  const texts: string[] = [];
  let [waiting, explained] = [0, 0];
  for (const app of apps) {
    if (!canView(app.id)) continue;
    const isBlockedAnyway = outageOf(now.state, withSecrets?.outcomes.get(app.id)) !== undefined;
    const shown = isBlockedAnyway ? withSecrets : simulation;
    const outcome = shown?.outcomes.get(app.id);
    const outage = problem ? undefined : outageOf(now.state, outcome);
    waiting += outcome?.waiting ?? 0;
    const isExplained = outcome !== undefined && needsExplanation(outcome) && ++explained <= maxExplained;
    const found = shown && outcome ? yield* outcomeJson(shown.stage, outcome, now.nowMs, isExplained) : {};
    const start = outcome?.app.onEveryAgent ? { start: outcome.placement.size + outcome.waiting } : {};
    const victims = shown && outcome ? plannedPreemptions(now.state, shown.stage, outcome.preempting, canView) : [];
    const preempts = victims.length > 0 ? victims : undefined;
    const differences = masked(reviewed, app.id, app.differences).map((one) => withMountPath(one, update.after.apps.get(app.id)));
    plans.push({ ...app, stopsFirst: app.stopsFirst ?? outcome?.stopsFirst, differences, ...start, ...found, outage, preempts });
    texts.push(JSON.stringify(plans.at(-1)));
    yield 0.1;
  }
  const objections = [...additions.objections, ...(yield* outages(reviewed, plans, problemDetail))];
  const refusal = refusalOf(objections, query);
  const visibleGroups = groups.filter(({ id }) => canView(id));
  const undone = objections.flatMap(({ id, revision }) => {
    const { number, principal = "" } = (revision && now.state.releases.of(id).at(-1)) ?? {};
    return revision && number !== undefined ? { id, number, principal, commit: revision.commit } : [];
  });
  const head = JSON.stringify({
    steps: steps.map(({ actions }) => stepJson({ actions: actions.filter(({ app }) => canView(app)) })),
    deployments: lockedBy.map((id) => ({ id })),
    groups: visibleGroups.length > 0 ? visibleGroups : undefined,
    ...additions,
    keptVariables: update.keptVariables.length > 0 ? update.keptVariables : undefined,
    objections,
    undoneReleases: undone.length > 0 ? undone : undefined,
    excluded,
    problem: problemDetail?.problem,
    problemDetail,
  } satisfies Omit<Plan, "apps">);
  const body = [`${head.slice(0, -1)},"apps":`, ...arrayPieces(texts, (text) => text), "}"];
  return { status: 200, body, waiting, lookup, rejection: refusal && withCommonHeaders(now.state, refusalResponse(refusal)) };
}

function withMountPath(difference: Difference, app: App | undefined): Difference {
  const index = /^\/container\/volumes\((\d+)\)\/files/.exec(difference.path)?.[1];
  return index ? { ...difference, containerPath: app?.container?.volumes[Number(index)]?.containerPath } : difference;
}

function outageOf(state: MarathonState, outcome: PlacementResult | undefined): AppPlan["outage"] {
  const instances = outcome ? unreplacedCount(state, outcome) : 0;
  if (instances === 0) return undefined;
  return {
    instances,
    secrets: outcome?.lack?.kind === "waitsForSecrets" ? [...outcome.lack.missing, ...outcome.lack.closed] : undefined,
  };
}

/** Whether some instances could not be placed, or an `onEveryAgent` app has no placed instance at all. */
function needsExplanation({ app, waiting, placed }: PlacementResult): boolean {
  return waiting > 0 || (app.onEveryAgent === true && placed.length === 0);
}

const exhausted = { code: "searchLimitReached" } as const;

/** The maximum number of apps that get an explanation. More would not help the reader. */
const maxExplained = 20;

function* outcomeJson(
  cluster: SimulatedCluster,
  outcome: PlacementResult,
  nowMs: number,
  isExplained: boolean,
): Sliced<Partial<AppPlan>> {
  const { app, waiting } = outcome;
  const placement = [...outcome.placement].map(([agentId, instances]) => ({ agentId, host: cluster.hostOf(agentId), instances }));
  if (!isExplained) return { placement, waiting };
  const diagnosis = { role: app.role, needs: needsOf(app), ...(yield* obstaclesOf(cluster, outcome)) };
  const { causes, agents, help } = explainPlacement(diagnosis, capacityOf(cluster.sites, app), nowMs);
  return { placement, waiting, causes, agents: agents.slice(0, maxNearest), help };
}

const maxNearest = 5;
