import type { Amounts, PredictedLaunch, PreemptionPrediction, PreemptionQuery } from "@mesolite/api";
import { type ApiRequest, badRequest, forbidden, jsonReply, textReply } from "@mesolite/http-api";
import { type Quantities, quantitiesOf, quantitiesToNumbers, toMillis } from "@mesolite/resources";
import { type AgentPlan, planHolds } from "../../sharing/plan-holds.ts";
import { Shares } from "../../sharing/shares.ts";
import { type AgentSurvey, type Candidate, type Dimensions, dimensionsOf, surveyAgent } from "../../sharing/survey.ts";
import { victimTasks } from "../../sharing/victims.ts";
import type { TaskRecord } from "../../state/task.ts";
import type { ApiResult } from "../../views/api-result.ts";
import type { ApiContext } from "../../views/context.ts";
import { explainDenial } from "./explain-view.ts";
import { parsePreemptionQuery } from "./preemption-query.ts";
import { seesTaskOf, visibleNames } from "./visible-names.ts";

/** The number of agents and tasks that one search and the whole response examine. The response takes at most about 15 ms. */
const workPerSearch = 3_000;
const maxWork = 12_000;

/** POST /prospects?framework_id=…: predicts whom the master would preempt for the tasks in the body. It changes nothing. */
export function preemptionPredictionView({ query, body }: ApiRequest, context: ApiContext): ApiResult {
  const frameworkId = query.get("framework_id");
  if (frameworkId === undefined) return badRequest("Specify a framework: /prospects?framework_id=ID");
  const parsed = parsePreemptionQuery(body);
  if (typeof parsed === "string") return badRequest(parsed);
  for (const role of [undefined, ...parsed.requests.map((request) => request.role)]) {
    const refusal = explainDenial(context, frameworkId, role);
    if (refusal !== undefined) return forbidden(refusal);
  }
  if (!context.state.frameworks.has(frameworkId)) return textReply(404, `Unknown framework ${frameworkId}`);
  const predictor = new Predictor(context, frameworkId, parsed);
  const requests = parsed.requests.map((request) => predictor.launchesOf(request));
  return jsonReply(JSON.stringify({ requests, isComplete: predictor.work < maxWork } satisfies PreemptionPrediction));
}

/** Runs the master's search for victims on the cluster as it would be after the earlier launches and preemptions. */
class Predictor {
  work = 0;
  readonly #context: ApiContext;
  readonly #frameworkId: string;
  readonly #shares: Shares;
  /** The additional allocations in thousandths, by agent ID. */
  readonly #used: Map<string, Map<string, number>>;
  readonly #stoppedIds: ReadonlySet<string>;
  readonly #preempted = new Set<TaskRecord>();

  constructor(context: ApiContext, frameworkId: string, { usedByAgent = {}, usedByRole = {}, stoppedTaskIds }: PreemptionQuery) {
    this.#context = context;
    this.#frameworkId = frameworkId;
    this.#shares = Shares.of(context);
    for (const [role, amounts] of Object.entries(usedByRole)) this.#shares.add(role, millisOf(amounts), 1);
    this.#used = new Map(Object.entries(usedByAgent).map(([agentId, amounts]) => [agentId, millisOf(amounts)]));
    this.#stoppedIds = new Set(stoppedTaskIds);
  }

  launchesOf({ role, amounts: numbers, count, maxPerAgent = Infinity, agentIds }: PreemptionQuery["requests"][number]) {
    const launches: PredictedLaunch[] = [];
    if (this.#context.state.flags.preemptibleRoles.length === 0) return launches;
    const amounts = millisOf(numbers);
    const request = { frameworkId: this.#frameworkId, role, amounts, isGang: false, isLongRunning: true, maxPerAgent };
    let open = [...new Set(agentIds)];
    while (launches.length < count && open.length > 0 && this.work < maxWork) {
      const plan = planHolds({
        view: this.#context,
        shares: this.#shares,
        request,
        tasks: count - launches.length,
        agentIds: open,
        preemptsFor: ["guarantee", "fairShare"],
        maxWork: workPerSearch,
        surveyOf: (agentId, dimensions) => this.#survey(agentId, dimensions),
      });
      this.work += plan.work;
      if (plan.searched === 0) break;
      for (const agent of plan.agents) this.#apply(agent, role, amounts, launches);
      // The search starts counting `maxPerAgent` at zero, so it must not see an agent twice.
      const used = new Set(maxPerAgent < Infinity ? plan.agents.map(({ agentId }) => agentId) : []);
      open = plan.agents.length === 0 ? open.slice(plan.searched) : open.filter((id) => !used.has(id));
    }
    return launches;
  }

  #survey(agentId: string, dimensions: Dimensions): AgentSurvey {
    const survey = surveyAgent(this.#context, agentId, dimensions);
    const isGone = (task: TaskRecord): boolean =>
      this.#preempted.has(task) || (task.frameworkId === this.#frameworkId && this.#stoppedIds.has(task.id));
    return {
      ...survey,
      free: survey.free.map((millis, i) => millis - (this.#used.get(agentId)?.get(dimensions.names[i]!) ?? 0)),
      candidates: survey.candidates.filter(({ tasks }) => !tasks.some(isGone)),
    };
  }

  /** Appends one launch for each task of the plan, with the victims that it needs in addition to the earlier ones. */
  #apply(
    { agentId, tasks, entitlement, victims }: AgentPlan,
    role: string,
    amounts: Quantities,
    launches: PredictedLaunch[],
  ): void {
    const { free, returning } = this.#survey(agentId, dimensionsOf({ role, amounts }));
    const size = [...amounts.values()];
    let available = free.map((millis, i) => millis + returning[i]!);
    const left = [...victims];
    for (let task = 0; task < tasks; task++) {
      const taken: Candidate[] = [];
      // The last task also takes the victims that only make room under the quota limit.
      const isLast = task === tasks - 1;
      while (left.length > 0) {
        if (!isLast && !size.some((millis, i) => millis > available[i]!)) break;
        const victim = left.shift() as Candidate;
        available = available.map((millis, i) => millis + victim.amounts[i]!);
        taken.push(victim);
      }
      available = available.map((millis, i) => millis - size[i]!);
      this.#allocate(agentId, role, amounts, 1);
      launches.push({
        agentId,
        entitlement,
        victims: victimTasks(this.#context, [{ victims: taken }]).map((one) => this.#preempt(one)),
      });
    }
  }

  #allocate(agentId: string, role: string, amounts: Quantities, factor: number): void {
    this.#shares.add(role, amounts, factor);
    const used = this.#used.get(agentId) ?? new Map<string, number>();
    for (const [name, millis] of amounts) used.set(name, (used.get(name) ?? 0) + factor * millis);
    this.#used.set(agentId, used);
  }

  #preempt(task: TaskRecord): PredictedLaunch["victims"][number] {
    this.#preempted.add(task);
    this.#allocate(task.agentId, task.role, quantitiesOf(task.resources), -1);
    return {
      ...visibleNames(this.#context, task),
      taskId: seesTaskOf(this.#context, task.frameworkId, task) ? task.id : "",
      amounts: quantitiesToNumbers(quantitiesOf(task.resources)),
    };
  }
}

/** Unlike `quantitiesFromNumbers`, this function keeps negative amounts. */
function millisOf(amounts: Amounts): Map<string, number> {
  return new Map(Object.entries(amounts).map(([name, amount]) => [name, toMillis(amount)]));
}
