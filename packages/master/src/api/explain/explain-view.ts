import type {
  AgentOffers,
  ClusterCapacity,
  FrameworkOffers,
  OfferExplanation,
  OfferReason,
  ReasonCount,
  RoleOffers,
} from "@mesolite/api";
import type { AgentExplanation, AgentReason, Holder as AllocatorHolder, RoleExplanation } from "@mesolite/allocator";
import { parseRunPrincipal } from "@mesolite/base";
import { type ApiRequest, badRequest, forbidden, jsonReply, textReply, userOf, type Viewer } from "@mesolite/http-api";
import { type Quantities, quantitiesFromNumbers, quantitiesOf, quantitiesToNumbers, sumResources } from "@mesolite/resources";
import { type OfferBan, offerBan } from "../../accounting/offer-ban.ts";
import { seesFramework } from "../../permissions/visibility.ts";
import { throttleOfFramework } from "../../schedulers/rate-limits.ts";
import { Shares } from "../../sharing/shares.ts";
import { awaitsFailover } from "../../state/failover-progress.ts";
import type { FrameworkRecord, MasterState } from "../../state/index.ts";
import type { ApiResult } from "../../views/api-result.ts";
import type { ApiContext } from "../../views/context.ts";
import {
  changeText,
  type Holder,
  throttledText,
  lackingText,
  lostText,
  reasonText,
  roleReasonText,
  summaryText,
  unbanText,
} from "./messages.ts";
import { capacityFor, revocableCpus } from "./capacity.ts";
import { refusals } from "./refusals.ts";
import { preemptedFacts } from "./request-facts.ts";
import { explainSharing, type SharingResult } from "./role-sharing.ts";
import { renderSharing } from "./sharing-messages.ts";
import type { SharingQuery } from "./sharing-query.ts";
import { visibleNames, visibleRole } from "./visible-names.ts";
import { unacknowledged } from "./unacknowledged.ts";

/**
 * The maximum number of agent evaluations per request, which keeps a request at about 15 ms. The response is computed
 * synchronously to get a consistent view, and the master is blocked during that time. Evaluating one agent for one framework and
 * role takes up to 0.15 µs, and listing an agent with its remedies takes up to 50 µs.
 */
const maxEvaluations = 100_000;
const maxPairs = 10;
/** Explaining how the cluster is shared takes about 1 µs for each agent and role. */
const maxSharingScans = 10_000;
const defaultAgents = 25;
const maxAgents = 100;

interface Pair {
  readonly framework: FrameworkRecord;
  readonly role: string;
}

/** The query parameters that describe a task's scalar resources. */
const scalars = ["cpus", "mem", "disk", "gpus", "network_bandwidth"] as const;

/** GET /explain?framework_id=…|role=…|task_id=…[&request=…][&agent_id=…][&limit=…][&cpus=…&mem=…&disk=…&gpus=…[&agents=ID,ID…]] */
export function explainView({ query }: ApiRequest, context: ApiContext): ApiResult {
  const [taskId, role, agentId] = [query.get("task_id"), query.get("role"), query.get("agent_id")];
  const frameworkId = taskId === undefined ? query.get("framework_id") : frameworkOfTask(context, taskId);
  if (taskId !== undefined && frameworkId === undefined) return explainTask(context, taskId);
  if (frameworkId === undefined && role === undefined)
    return badRequest("Specify a framework or a role: /explain?framework_id=ID, /explain?role=ROLE, or both");
  const limit = limitOf(query.get("limit"));
  if (limit === undefined) return badRequest(`Query parameter 'limit' must be a number of agents from 0 to ${maxAgents}`);
  const wanted = wantedOf(query);
  if (typeof wanted === "string") return badRequest(wanted);
  const { state, viewer } = context;
  const refusal = explainDenial(context, frameworkId, role);
  if (refusal !== undefined) return forbidden(refusal);
  if (frameworkId !== undefined && !state.frameworks.has(frameworkId))
    return textReply(404, unknownFramework(context, frameworkId));
  if (agentId !== undefined && !state.agents.has(agentId)) return agentNotFound(state, agentId);
  const all = pairsOf(state, frameworkId, role);
  const pairs = all.filter((pair) => seesFramework(viewer, pair.framework.info) && viewer.may("view_roles", pair.role));
  const hidden = pairs.length === 0 && all[0] && explainDenial(context, all[0].framework.id, all[0].role);
  if (hidden) return forbidden(hidden);
  if (pairs.length === 0 && !isKnownRole(context, role ?? ""))
    return textReply(404, `No framework is subscribed to role ${role ?? ""}`);
  const requestedIds = (query.get("agents") ?? "").split(",").slice(0, maxAgents);
  const room = wanted && {
    room: {
      ...capacityFor(wanted, state.agents, requestedIds),
      revocableCpus: revocableCpus(context),
      ...quotaLeft(context, frameworkId, role),
    },
  };
  const roles = role === undefined ? pairs.map((pair) => pair.role) : [role];
  const subject = { frameworkId, requestName: query.get("request"), wanted };
  const results = agentId === undefined ? sharingByRole(context, roles, pairs, subject) : new Map<string, SharingResult>();
  const sharing = [...results.values()]
    .map((result) => result.sharing)
    .filter(({ facts, remedies }) => facts.length + remedies.length > 0);
  const explanation = explanationOf(context, pairs, agentId, limit, results);
  return jsonReply(JSON.stringify({ ...explanation, ...(sharing.length > 0 && { sharing }), ...room }));
}

/** Returns the ID of the last framework that a task has registered. */
function frameworkOfTask({ state }: ApiContext, taskId: string): string | undefined {
  return [...state.frameworks.values()].findLast(({ info }) => parseRunPrincipal(info.principal)?.taskId === taskId)?.id;
}

/** Reports for whom a task was preempted. */
function explainTask(context: ApiContext, taskId: string): ApiResult {
  const facts = preemptedFacts(context, (preemption) => preemption.taskId === taskId);
  const role = context.state.sharing.preemptions.findLast((preemption) => preemption.taskId === taskId)?.role;
  if (role === undefined || facts.length === 0) return textReply(404, `Task ${taskId} is not among the recently preempted tasks`);
  const sharing = [renderSharing(visibleRole(context.viewer, role), { facts, remedies: [] })];
  return jsonReply(JSON.stringify({ ...explanationOf(context, [], undefined, 0, new Map()), sharing }));
}

/** Whether there is anything to report about a role without frameworks. */
function isKnownRole({ state, allocator }: ApiContext, role: string): boolean {
  if (state.quotas.has(role) || state.weights.has(role) || allocator.roleAccount(role).consumed.size > 0) return true;
  return state.sharing.preemptions.some((preemption) => preemption.role === role);
}

/** If not all roles can be examined, the roles in which a framework wants offers go first. */
function sharingByRole(
  context: ApiContext,
  roles: readonly string[],
  pairs: readonly Pair[],
  subject: Pick<SharingQuery, "frameworkId" | "requestName" | "wanted">,
): Map<string, SharingResult> {
  const wanting = pairs.filter(({ framework, role }) => !framework.suppressedRoles.has(role)).map(({ role }) => role);
  const maxRoles = Math.max(1, Math.min(maxPairs, Math.floor(maxSharingScans / context.state.agents.size)));
  const shares = Shares.of(context);
  return new Map(
    [...new Set([...wanting, ...roles])].slice(0, maxRoles).map((role) => {
      const frameworks = pairs.filter((pair) => pair.role === role).map(({ framework }) => framework);
      return [role, explainSharing({ context, shares, used: shares.withoutHolds(), role, frameworks, ...subject })];
    }),
  );
}

/** Returns the quota that remains for a framework in a role, across all agents. */
function quotaLeft(
  { allocator, viewer }: ApiContext,
  frameworkId: string | undefined,
  role: string | undefined,
): Partial<ClusterCapacity> {
  if (frameworkId === undefined || role === undefined || !viewer.may("get_quotas", role)) return {};
  const { limitLeft, headroomLeft } = allocator.availableCapacity({ frameworkId, role, limit: 0 }) ?? {};
  return { ...(limitLeft && { limitLeft }), ...(headroomLeft && { headroomLeft }) };
}

/** Parses the task's resources from the query. Returns undefined if none are given, or an error message if one is invalid. */
function wantedOf(query: ApiRequest["query"]): Quantities | string | undefined {
  const numbers: Record<string, number> = {};
  for (const name of scalars) {
    const text = query.get(name);
    if (text === undefined) continue;
    if (!/^\d{1,12}(\.\d{1,9})?$/.test(text))
      return `Query parameter '${name}' must be the amount that one task needs, such as 0.5`;
    numbers[name] = Number(text);
  }
  return Object.keys(numbers).length === 0 ? undefined : quantitiesFromNumbers(numbers);
}

function limitOf(text: string | undefined): number | undefined {
  if (text === undefined) return defaultAgents;
  return /^\d{1,3}$/.test(text) && Number(text) <= maxAgents ? Number(text) : undefined;
}

/**
 * Returns an error if the caller may not view the framework or role. If the framework ID is unknown, the caller needs permission
 * to view all frameworks. This prevents the caller from distinguishing an unknown framework from a hidden one.
 */
export function explainDenial(
  { state, viewer }: ApiContext,
  frameworkId: string | undefined,
  role: string | undefined,
): string | undefined {
  if (frameworkId !== undefined) {
    const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId)?.framework;
    const hidden = framework
      ? viewer.refusal("view_frameworks", userOf(framework.info.user))
      : viewer.refusalOfAll("view_frameworks");
    if (hidden !== undefined) return hidden;
    if (framework && !seesFramework(viewer, framework.info)) return "The framework belongs to another team";
  }
  return role === undefined ? undefined : viewer.refusal("view_roles", role);
}

function unknownFramework(context: ApiContext, id: string): string {
  const completed = context.state.completedFrameworks.get(id);
  if (!completed) return `Unknown framework ${id}`;
  const removed = `Framework ${id} was removed: it was torn down, or did not reregister within its failover timeout`;
  const { refused } = refusals(context, completed.framework);
  return refused ? `${removed}. ${refused.text}` : removed;
}

function agentNotFound({ unreachableAgents, recoveredAgents, goneAgents }: MasterState, id: string): ApiResult {
  const notFound = (code: string, message: string): ApiResult => textReply(404, message, { "Mesolite-Error-Code": code });
  if (unreachableAgents.has(id))
    return notFound("agentUnreachable", `Agent ${id} is unreachable: it stopped responding and has not reregistered`);
  if (recoveredAgents.has(id))
    return notFound("agentRecovered", `Agent ${id} has not reregistered since this master was elected`);
  if (goneAgents.has(id)) return notFound("agentGone", `Agent ${id} was marked gone`);
  return notFound("agentNotFound", `Unknown agent ${id}`);
}

function pairsOf(state: MasterState, frameworkId: string | undefined, role: string | undefined): Pair[] {
  const named = frameworkId === undefined ? undefined : state.frameworks.get(frameworkId);
  if (named !== undefined) return (role === undefined ? named.roles : [role]).map((each) => ({ framework: named, role: each }));
  return [...state.frameworks.values()]
    .filter((framework) => framework.roles.includes(role ?? ""))
    .map((framework) => ({ framework, role: role ?? "" }));
}

function explanationOf(
  context: ApiContext,
  pairs: readonly Pair[],
  agentId: string | undefined,
  limit: number,
  sharing: ReadonlyMap<string, SharingResult>,
): OfferExplanation {
  const { agents, recoveredAgents, unreachableAgents } = context.state;
  const perPair = agentId === undefined ? Math.max(1, agents.size) : 1;
  const evaluated = pairs.slice(0, Math.max(1, Math.min(maxPairs, Math.floor(maxEvaluations / perPair))));
  const named = Math.ceil(limit / evaluated.length);
  const explained = evaluated.map(({ framework, role }) => ({
    framework,
    explanation: explainPair(context, framework, role, agentId, named, sharing.get(role)?.lackingOn),
  }));
  const frameworks = [...new Set(evaluated.map(({ framework }) => framework))].map((framework) => ({
    frameworkId: framework.id,
    name: framework.info.name,
    phase: framework.phase,
    ...heldMessages(context.state, framework),
    ...refusals(context, framework),
    ...unacknowledged(context.state, framework.id, context.nowMs),
    roles: explained.filter((pair) => pair.framework === framework).map(({ explanation }) => explanation),
  }));
  return {
    atMs: context.nowMs,
    agents: { registered: agents.size, recovered: recoveredAgents.size, unreachable: unreachableAgents.size },
    frameworks,
    leftOut: pairs.length - evaluated.length,
  };
}

function heldMessages(
  { flags: { rateLimits }, throttles }: MasterState,
  framework: FrameworkRecord,
): Pick<FrameworkOffers, "held"> {
  const throttled = rateLimits && throttleOfFramework(throttles, rateLimits, framework);
  const messages = throttled?.waiting.length ?? 0;
  if (!throttled || messages === 0) return {};
  const { perSecond, principal } = throttled.limit;
  return { held: { messages, perSecond, principal, text: throttledText(messages, throttled.limit) } };
}

function explainPair(
  { state, viewer, allocator, nowMs }: ApiContext,
  framework: FrameworkRecord,
  role: string,
  agentId: string | undefined,
  limit: number,
  lackingOn: SharingResult["lackingOn"],
): RoleOffers {
  const [explained] = allocator.explain({ frameworkId: framework.id, role, agentId, limit }, nowMs) ?? [];
  const { share = 0, roleShare = 0, counts = {} } = explained ?? {};
  const reason = reasonOf(state, allocator.isPaused, explained);
  const agents = (explained?.agents ?? []).map((agent) => agentResponse(state, viewer, agent, nowMs, lackingOn));
  const summary: ReasonCount[] = (Object.entries(counts) as [AgentReason["kind"], number][])
    .sort(([, a], [, b]) => b - a)
    .map(([kind, count]) => ({ kind, agents: count, text: summaryText(kind) }));
  const down = [...state.machines.values()].filter(({ mode }) => mode === "DOWN").length;
  if (down > 0) summary.push({ kind: "machineDown", agents: down, text: summaryText("machineDown") });
  const text = reason === undefined ? roleText(summary) : roleReasonText(reason, role, nowMs, down);
  return { role, reason, text, share, roleShare, summary, agents };
}

function reasonOf(state: MasterState, isPaused: boolean, explained: RoleExplanation | undefined): RoleOffers["reason"] {
  if (explained?.reason !== undefined) return explained.reason;
  if (isPaused) return { kind: "recovering" };
  return state.agents.size === 0 ? { kind: "noAgents" } : undefined;
}

function roleText(summary: RoleOffers["summary"]): string {
  return summary.map(({ agents, text }) => `${agents} ${agents === 1 ? "agent" : "agents"}: ${text}`).join("; ");
}

function agentResponse(
  state: MasterState,
  viewer: Viewer,
  { agentId, reason, changes: offerChanges }: AgentExplanation,
  nowMs: number,
  lackingOn: SharingResult["lackingOn"],
): AgentOffers {
  const agent = state.agents.get(agentId);
  const responseReason = reasonResponse(state, viewer, agentId, reason);
  const removal = state.removals.get(agentId);
  const limitFlag = state.removalPause ? "--agent_removal_pause_threshold" : "--agent_removal_rate_limit";
  const delayingFlag = removal && awaitsFailover(state, removal, nowMs) ? "--adaptive_timeouts" : limitFlag;
  const lost = removal && {
    kind: removal.kind,
    because: removal.because,
    text: lostText(removal.because, delayingFlag, state.restartingAgents?.includes(agentId)),
  };
  // On a full cluster, an offer of the remaining resources does not help, and neither does waiting for its filter to expire.
  const isLeftover = reason.kind === "filtered" || reason.kind === "wouldBeOffered";
  const missing = isLeftover && !state.sharing.holdsByAgent.has(agentId) ? lackingOn?.(agentId) : undefined;
  const lacking = missing?.size ? quantitiesToNumbers(missing) : undefined;
  const changes = lacking ? [{ kind: "free", amounts: lacking } as const] : offerChanges;
  const text = `${reasonText(responseReason, nowMs)}${lacking ? `; ${lackingText(lacking)}` : ""}`;
  return {
    agentId,
    hostname: agent?.info.hostname ?? agentId,
    reason: responseReason,
    text: lost ? `${text}; ${lost.text}` : text,
    ...(lacking && { lacking }),
    ...(lost && { lost }),
    changes,
    changeTexts: changes.map((change) =>
      responseReason.kind === "agentInactive" && change.kind === "activateAgent"
        ? unbanText(responseReason.why)
        : changeText(change, nowMs),
    ),
    total: quantitiesToNumbers(quantitiesOf(agent?.total ?? [])),
  };
}

function reasonResponse(state: MasterState, viewer: Viewer, agentId: string, reason: AgentReason): OfferReason {
  switch (reason.kind) {
    case "agentInactive":
      return { kind: "agentInactive", why: banOf(state, agentId) };
    case "nothingFree":
    case "tooSmall":
      return {
        ...reason,
        holders: reason.holders.map((holder) => holderResponse(state, viewer, agentId, holder)),
        reservedFor: [...new Set(reason.reservedFor.map((role) => visibleRole(viewer, role)))],
      };
    case "held": {
      const { request, untilMs = 0 } = state.sharing.holdsByAgent.get(agentId) ?? {};
      return { kind: "held", ...visibleNames({ state, viewer }, request ?? { frameworkId: "", role: "" }), untilMs };
    }
    case "quotaLimit":
      return viewer.may("get_quotas", reason.role) ? reason : { kind: "quotaLimit", role: reason.role };
    case "wouldBeOffered": {
      const { first, ...rest } = reason;
      return first === undefined ? rest : { ...rest, first: { ...first, ...visibleNames({ state, viewer }, first) } };
    }
    default:
      return reason;
  }
}

function banOf(state: MasterState, agentId: string): OfferBan {
  const agent = state.agents.get(agentId);
  return (agent && offerBan(state, agent)) ?? "notConnected";
}

function holderResponse(state: MasterState, viewer: Viewer, agentId: string, holder: AllocatorHolder): Holder {
  const offered = offeredTo(state, agentId, holder.frameworkId, holder.role);
  // Reservations and volumes carry the names of roles and apps.
  const resources =
    viewer.mayAlways("view_tasks") && viewer.mayAlways("view_roles")
      ? holder.resources
      : sumResources([holder.resources.map(({ name, type, scalar, ranges, set }) => ({ name, type, scalar, ranges, set }))]);
  return { ...holder, ...visibleNames({ state, viewer }, holder), resources, offered };
}

/** Returns the agent's resources that are in outstanding offers to a framework in a role. */
function offeredTo(state: MasterState, agentId: string, frameworkId: string, role: string): Readonly<Record<string, number>> {
  const offers = [...(state.offersByAgent.get(agentId) ?? [])].map((id) => state.offers.get(id));
  const mine = offers.filter((offer) => offer?.frameworkId === frameworkId && offer.role === role);
  return quantitiesToNumbers(quantitiesOf(mine.flatMap((offer) => offer?.resources ?? [])));
}
