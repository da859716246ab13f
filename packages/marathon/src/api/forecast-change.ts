import type { AppPlan, MasterProblem, Plan } from "@mesolite/api";
import type { PreparedUpdate } from "../deployments/update-root.ts";
import { capacityOf } from "../dry-run/agent-sizes.ts";
import type { Prospects } from "../dry-run/available-capacity.ts";
import { forecastOf } from "../dry-run/change-summary.ts";
import { obstaclesOf } from "../dry-run/obstacles.ts";
import type { Outcome } from "../dry-run/placement-result.ts";
import { rehearse } from "../dry-run/simulate-deployment.ts";
import type { Stage } from "../dry-run/simulated-cluster.ts";
import { needsOf } from "../explain/diagnose.ts";
import { explainPlacement } from "../explain/explain.ts";
import { renderMasterProblem, type WithoutProblem } from "../explain/messages.ts";
import type { Answer, ApiRequestEvent } from "../messages.ts";
import { stepJson } from "../model/deployment.ts";
import { type Sees, viewOf } from "../rights/rights.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Moment } from "../turn.ts";
import { errorAnswer, refusalAnswer } from "./answers.ts";
import { arrayPieces } from "./json-pieces.ts";
import type { Change, Params } from "./request.ts";

/** A change that is prepared and will not be made. */
export interface DryRun {
  /** Of the apps that are to be launched. What can be offered in them decides where; none: nobody needs to be asked. */
  readonly roles: readonly string[];
  /** @param prospects of each role; or why they are unknown */
  answer(prospects: readonly Prospects[] | WithoutProblem<MasterProblem>): Sliced<DryRunAnswer>;
}

export interface DryRunAnswer extends Answer {
  /** Instances that found no place: more agents may have some. */
  readonly waiting: number;
}

/**
 * `?dryRun=true`: prepares a change as if it were to be made, and says what it would do. It runs beside the core, between its steps, and
 * holds no other change up: of the state it only reads.
 */
export function* forecastChange(
  state: MarathonState,
  change: Change,
  params: Params,
  request: ApiRequestEvent,
  nowMs: number,
): Sliced<DryRun> {
  // The root that it begins with, and ids and ports that the core may still draw.
  const now: Moment = { state: { ...state, random: state.random.copy() }, nowMs, isDryRun: true };
  const { update } = yield* change(now, params, request);
  if (update === undefined) return known(errorAnswer(400, "badRequest", nothingToShow));
  if (!update.ok) return known(refusalAnswer(update.error));
  const { plan } = update.value.deployment;
  const launched = Object.values(plan.change.apps).flatMap(({ after }) => (after && after.instances > 0 ? after.role : []));
  return { roles: [...new Set(launched)], answer: (prospects) => answerOf(now, update.value, prospects, viewOf(state, request)) };
}

const nothingToShow =
  "dryRun is not supported for this request, because it stops tasks or a deployment without changing an app or group";

function known(answer: Answer): DryRun {
  // oxlint-disable-next-line require-yield -- It is known.
  const finished = function* (): Sliced<DryRunAnswer> {
    return { ...answer, waiting: 0 };
  };
  return { roles: [], answer: finished };
}

function* answerOf(
  now: Moment,
  update: PreparedUpdate,
  prospects: readonly Prospects[] | WithoutProblem<MasterProblem>,
  sees: Sees,
): Sliced<DryRunAnswer> {
  const { steps, lockedBy, apps, groups } = yield* forecastOf(now, update);
  const isKnown = !("code" in prospects);
  const rehearsal = isKnown ? yield* rehearse(now, update.deployment.plan, prospects) : undefined;
  const problem = isKnown ? (rehearsal?.stage.isExhausted ? exhausted : undefined) : prospects;
  const problemDetail = problem && renderMasterProblem(problem);
  const excluded = isKnown ? (prospects[0]?.excluded ?? []) : undefined;
  const texts: string[] = [];
  let [waiting, explained] = [0, 0];
  for (const app of apps) {
    if (!sees(app.id)) continue;
    const outcome = rehearsal?.outcomes.get(app.id);
    waiting += outcome?.waiting ?? 0;
    const isExplained = outcome !== undefined && lacksSomething(outcome) && ++explained <= maxExplained;
    const found = rehearsal && outcome ? yield* outcomeJson(rehearsal.stage, outcome, now.nowMs, isExplained) : {};
    const start = outcome?.app.onEveryAgent ? { start: outcome.placement.size + outcome.waiting } : {};
    texts.push(JSON.stringify({ ...app, ...start, ...found } satisfies AppPlan));
    yield 0.1;
  }
  const visibleGroups = groups.filter(({ id }) => sees(id));
  const head = JSON.stringify({
    steps: steps.map(({ actions }) => stepJson({ actions: actions.filter(({ app }) => sees(app)) })),
    deployments: lockedBy.map((id) => ({ id })),
    groups: visibleGroups.length > 0 ? visibleGroups : undefined,
    excluded,
    problem: problemDetail?.problem,
    problemDetail,
  } satisfies Omit<Plan, "apps">);
  const body = [`${head.slice(0, -1)},"apps":`, ...arrayPieces(texts, (text) => text), "}"];
  return { status: 200, body, waiting };
}

/** One that is to be on every agent, and of which none matches, is worth a word, too. */
function lacksSomething({ app, waiting, placed }: Outcome): boolean {
  return waiting > 0 || (app.onEveryAgent === true && placed.length === 0);
}

const exhausted = { code: "searchLimitReached" } as const;

/** Apps that are explained; of more a reader needs no reasons. */
const maxExplained = 20;

function* outcomeJson(stage: Stage, outcome: Outcome, nowMs: number, isExplained: boolean): Sliced<Partial<AppPlan>> {
  const { app, waiting } = outcome;
  const placement = [...outcome.placement].map(([agentId, instances]) => ({ agentId, host: stage.hostOf(agentId), instances }));
  if (!isExplained) return { placement, waiting };
  const diagnosis = { role: app.role, needs: needsOf(app), ...(yield* obstaclesOf(stage, outcome)) };
  const { causes, agents, help } = explainPlacement(diagnosis, capacityOf(stage.sites, app), nowMs);
  return { placement, waiting, causes, agents: agents.slice(0, maxNearest), help };
}

const maxNearest = 5;
