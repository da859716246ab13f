import type { AutoscaleDecision, Cause, Explanation, RoleOffers, UnmatchedAgent } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import { machineName } from "@mesolite/client";
import { addressWithAccess } from "../services/services-report.ts";
import { shortId } from "../cluster/task.ts";
import { bullet, details, joined, maxAgents, more } from "./layout.ts";
import { roleLines, sharingLines, toDo } from "./role-report.ts";

/** Formats why an app or job is not running as specified. */
export function appReport(explanation: Explanation, nowMs: number): string {
  const { appId, wanted, running, causes, agents, sharing } = explanation;
  const master = explanation.waitsForOffers === false ? undefined : explanation.master;
  const head = explanation.headline ?? `${appId}: ${countText(explanation)}${waiting(explanation, nowMs)}`;
  const reasons = causes.filter(({ kind }) => kind !== "nothingToLaunch");
  const hostData = explanation.hostData ? ["", "Host data", ...bullet(explanation.hostData.text)] : [];
  const files = explanation.files ? ["", "Uploaded files", ...explanation.files.flatMap(({ text }) => bullet(text))] : [];
  const status = [...hostData, ...files, ...autoscaleLines(explanation, nowMs), ...trafficLines(explanation)];
  if (reasons.length === 0) return joined([head, ...(running === wanted ? [] : bullet("no problem was found")), ...status]);
  const role = master !== undefined && "role" in master ? master : undefined;
  const lines = [head, "", "Causes", ...reasons.flatMap((cause) => [...bullet(cause.text), ...stderrLines(cause, appId)])];
  if (sharing?.facts.length) lines.push("", ...sharingLines(sharing));
  const suggestions = suggestionsOf(explanation);
  if (suggestions.length > 0) lines.push("", "Suggestions", ...suggestions.flatMap(bullet));
  const aim = causes.some(({ kind }) => kind === "gangWaiting") ? "To make one task of the gang fit" : "To make it fit";
  if (agents.length > 0) lines.push("", "Offers that did not fit, closest match first", ...misfitLines(agents, aim, nowMs));
  const rest = role && withoutMisfits(role, agents);
  if (rest !== undefined) lines.push("", `Offer status on the master for role ${rest.role}`, ...roleLines(rest));
  if (master !== undefined && "problem" in master)
    lines.push("", "The master's offer status is unavailable", ...bullet(master.problem));
  return joined([...lines, ...status]);
}

/**
 * If Marathon and the master suggest the same kind of action, the master's text is shown, because it names the role. Preemption
 * comes first, because it also makes room for later instances.
 */
function suggestionsOf({ help = [], sharing }: Explanation): string[] {
  const remedies = sharing?.remedies ?? [];
  const preemption = remedies.filter(({ kind }) => kind === "enablePreemption" || kind === "raiseGuarantee");
  const advice = help.filter(({ code }) => !remedies.some(({ kind }) => kind === code));
  return [...preemption, ...advice, ...remedies.filter((remedy) => !preemption.includes(remedy))].map(({ text }) => text);
}

function autoscaleLines({ autoscale, wanted }: Explanation, nowMs: number): string[] {
  if (!autoscale) return [];
  const { settings, decision, lastScaling } = autoscale;
  const line = (label: string, { atMs, text }: AutoscaleDecision): string => `${label}, ${spanText(nowMs - atMs)} ago: ${text}`;
  const pending = wanted === 0 ? "paused while the app is scaled to 0 instances" : "waiting for the next decision";
  const lines = [
    decision ? line("last decision", decision) : pending,
    ...(lastScaling && lastScaling.atMs !== decision?.atMs ? [line("last change", lastScaling)] : []),
  ];
  return ["", `Autoscaling between ${settings.minInstances} and ${settings.maxInstances} instances`, ...lines.flatMap(bullet)];
}

function trafficLines({ addresses = [], trafficProblems = [], failedRequests }: Explanation): string[] {
  const lines = addresses.map((one) => `  ${addressWithAccess(one)}${one.unserved ? " (no proxy serves it)" : ""}`);
  return [
    ...(lines.length > 0 ? ["", "Addresses", ...lines] : []),
    ...(trafficProblems.length > 0 ? ["", "Traffic problems", ...trafficProblems.flatMap(({ text }) => bullet(text))] : []),
    ...(failedRequests ? ["", "Recently failed requests", ...failedRequests.flatMap(({ text }) => bullet(text))] : []),
  ];
}

function countText({ running, wanted, causes }: Explanation): string {
  const complete = causes.find((cause) => cause.kind === "complete")?.instances;
  if (complete) return complete >= wanted ? "complete" : `${running} of ${wanted} instances running, ${complete} complete`;
  if (running > wanted) return `${running} ${running === 1 ? "instance" : "instances"} running, target is ${wanted}`;
  return `${running} of ${wanted} ${wanted === 1 ? "instance" : "instances"} running`;
}

/**
 * Removes duplicate information from a role's explanation. An agent is removed if Marathon declined its offer and the agent is
 * already listed in `misfits`. Returns undefined if nothing remains to report.
 */
function withoutMisfits(role: RoleOffers, misfits: readonly UnmatchedAgent[]): RoleOffers | undefined {
  const known = new Set(misfits.map(({ agentId }) => agentId));
  const agents = role.agents.filter(({ agentId, reason }) => reason.kind !== "filtered" || !known.has(agentId));
  const dropped = role.agents.length - agents.length;
  const summary = role.summary
    .map((one) => (one.kind === "filtered" ? { ...one, agents: one.agents - dropped } : one))
    .filter((one) => one.agents > 0);
  return role.reason === undefined && summary.length === 0 ? undefined : { ...role, agents, summary };
}

/** Formats the last stderr lines of a failed task, so that the operator does not have to fetch them from the agent. */
export function stderrLines(cause: Cause, appId: string): string[] {
  if (cause.kind !== "tasksFail" && cause.kind !== "healthUnknown" && cause.kind !== "unhealthy") return [];
  const { kind, stderr, taskId } = cause;
  if (stderr === undefined) return [];
  if ("problem" in stderr) return [`    cannot read the task's stderr: ${stderr.problem}`];
  // Suggest the failed task's ID, because `mesolite logs` with the app ID would show only the app's running tasks.
  const task = taskId === undefined ? appId : shortId({ id: taskId });
  if (stderr.stdout)
    return [
      `    last lines of stdout (run "mesolite logs ${task}" for the full log):`,
      ...stderr.stdout.map((line) => `      ${line}`),
    ];
  if (stderr.lines.length === 0) return [`    the task's stderr is empty; "mesolite logs ${task}" shows its stdout`];
  const head = kind === "tasksFail" ? [`    last lines of stderr (run "mesolite logs ${task}" for the full log):`] : [];
  return [...head, ...stderr.lines.map((line) => `      ${line}`)];
}

function waiting({ scheduled, waitingSinceMs, causes }: Explanation, nowMs: number): string {
  if (scheduled === 0) return "";
  const since = waitingSinceMs === undefined ? "" : ` (for ${spanText(nowMs - waitingSinceMs)})`;
  const isLooking = causes.some(({ kind }) => ["noOffers", "offersDoNotFit", "agentsWithoutInstance"].includes(kind));
  return `, ${scheduled} waiting ${isLooking ? "for an offer" : "to be launched"}${since}`;
}

function misfitLines(agents: readonly UnmatchedAgent[], aim: string, nowMs: number): string[] {
  const shown = agents.slice(0, maxAgents).flatMap((agent) => {
    const { host, agentId, atMs = nowMs, mismatches, changes } = agent;
    return [
      ...details(`${machineName(host)} (${agentId}), offered ${spanText(nowMs - atMs)} ago`, [
        ...mismatches.flatMap(({ text }) => text ?? []),
        ...tooBig(agent),
      ]),
      ...toDo(
        aim,
        changes.map(({ text }) => text),
      ),
    ];
  });
  return [...shown, ...more(agents.length - maxAgents)];
}

/** Lists the resources for which the app needs more than the agent's total. */
function tooBig({ changes, total }: UnmatchedAgent): string[] {
  if (total === undefined) return [];
  return changes.flatMap((change) => {
    if (change.kind !== "scalar") return [];
    const { resource, wanted } = change;
    const whole = total[resource] ?? 0;
    return wanted > whole ? [`the agent has only ${whole} ${resource} in total`] : [];
  });
}
