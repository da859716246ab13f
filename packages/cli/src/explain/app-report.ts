import { spanText } from "@mesolite/base/span-text";
import { shortId } from "../cluster/task.ts";
import type { AgentMisfit, AppExplanation, Cause, RoleExplanation } from "./explanation.ts";
import { bullet, details, joined, maxAgents, more } from "./layout.ts";
import { roleLines, toDo } from "./role-report.ts";

/** Why an app of Marathon is not as it is wanted, in plain words. */
export function appReport(explanation: AppExplanation, nowMs: number): string {
  const { appId, wanted, running, causes, agents, help = [] } = explanation;
  const master = explanation.waitsForOffers === false ? undefined : explanation.master;
  const head = explanation.headline ?? `${appId}: ${countText(explanation)}${waiting(explanation, nowMs)}`;
  const reasons = causes.filter(({ kind }) => kind !== "nothingToLaunch");
  if (reasons.length === 0) return joined([head, ...(running === wanted ? [] : bullet("nothing is in the way"))]);
  const role = master !== undefined && "role" in master ? master : undefined;
  const lines = [head, "", "Why", ...reasons.flatMap((cause) => [...bullet(cause.text), ...stderrLines(cause, appId)])];
  if (help.length > 0) lines.push("", "What would help", ...help.flatMap(({ text }) => bullet(text)));
  if (agents.length > 0) lines.push("", "Offers that did not fit, the nearest first", ...misfitLines(agents, nowMs));
  const rest = role && withoutMisfits(role, agents);
  if (rest !== undefined) lines.push("", `What the master says of role ${rest.role}`, ...roleLines(rest));
  if (master !== undefined && "problem" in master) lines.push("", "The master's reasons are missing", ...bullet(master.problem));
  return joined(lines);
}

function countText({ running, wanted }: AppExplanation): string {
  const are = (count: number, one: string, more: string): string => `${count} ${count === 1 ? one : more}`;
  if (running > wanted) return `${are(running, "instance runs", "instances run")}, ${are(wanted, "is", "are")} wanted`;
  return `${running} of ${are(wanted, "instance runs", "instances run")}`;
}

/** That an offer which did not fit was declined is no news; undefined when nothing else is left to say. */
function withoutMisfits(role: RoleExplanation, misfits: readonly AgentMisfit[]): RoleExplanation | undefined {
  const known = new Set(misfits.map(({ agentId }) => agentId));
  const agents = role.agents.filter(({ agentId, reason }) => reason.kind !== "filtered" || !known.has(agentId));
  const dropped = role.agents.length - agents.length;
  const summary = role.summary
    .map((one) => (one.kind === "filtered" ? { ...one, agents: one.agents - dropped } : one))
    .filter((one) => one.agents > 0);
  return role.reason === undefined && summary.length === 0 ? undefined : { ...role, agents, summary };
}

/** What a task that failed said last. Nobody has to look for it on the agent. */
export function stderrLines({ kind, stderr, taskId }: Cause, appId: string): string[] {
  if (stderr === undefined) return [];
  if ("problem" in stderr) return [`    its stderr can't be read: ${stderr.problem}`];
  // The app's other tasks may run: their logs are not what is meant.
  const task = taskId === undefined ? appId : shortId({ id: taskId });
  if (stderr.lines.length === 0) return [`    it printed nothing to stderr; "mesolite logs ${task}" shows its stdout`];
  const head = kind === "tasksFail" ? [`    the end of its stderr ("mesolite logs ${task}" shows all):`] : [];
  return [...head, ...stderr.lines.map((line) => `      ${line}`)];
}

function waiting({ scheduled, waitingSinceMs, causes }: AppExplanation, nowMs: number): string {
  if (scheduled === 0) return "";
  const since = waitingSinceMs === undefined ? "" : ` (for ${spanText(nowMs - waitingSinceMs)})`;
  const isLooking = causes.some(({ kind }) => ["noOffers", "offersDoNotFit", "agentsWithoutInstance"].includes(kind));
  return `, ${scheduled} ${scheduled === 1 ? "waits" : "wait"} ${isLooking ? "for an offer" : "to be launched"}${since}`;
}

function misfitLines(agents: readonly AgentMisfit[], nowMs: number): string[] {
  const shown = agents.slice(0, maxAgents).flatMap((agent) => {
    const { host, agentId, atMs, mismatches, changes } = agent;
    return [
      ...details(`${host} (${agentId}), offered ${spanText(nowMs - atMs)} ago`, [
        ...mismatches.map(({ text }) => text),
        ...tooBig(agent),
      ]),
      ...toDo(
        "To make it fit",
        changes.map(({ text }) => text),
      ),
    ];
  });
  return [...shown, ...more(agents.length - maxAgents)];
}

/** What even the empty agent does not have. */
function tooBig({ changes, total }: AgentMisfit): string[] {
  if (total === undefined) return [];
  return changes.flatMap(({ resource, wanted = 0 }) => {
    if (resource === undefined) return [];
    const whole = total[resource] ?? 0;
    return wanted > whole ? [`even the whole agent has only ${whole} ${resource}`] : [];
  });
}
