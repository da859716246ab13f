/** The history entries of changes and of their deployments. */
import { type HistoryCode, historyKindOf } from "@mesolite/api";
import { affectedApps, type DeploymentPlan } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { definitionToJson } from "../runspec/definition-json.ts";
import { msOfTimestamp } from "../runspec/timestamp.ts";
import type { DeploymentNote, HistoryFacts } from "../state/app-histories.ts";
import type { Turn } from "../turn.ts";
import { recordHistory } from "./record-history.ts";

/** Notes the change that a deployment carries out. A new leader calls this again, which adds only the missing entries. */
export function noteChange(turn: Turn, plan: DeploymentPlan): void {
  const atMs = Math.min(turn.nowMs, msOfTimestamp(plan.version) ?? turn.nowMs);
  addNote(turn, affectedApps(plan), { plan, atMs });
}

/** Notes only the code of the reason, because its message can name apps that a reader of this history may not view. */
export function noteStopped(turn: Turn, plan: DeploymentPlan, reason: string, appIds = affectedApps(plan)): void {
  addNote(turn, appIds, { plan, atMs: turn.nowMs, reason, principal: turn.principal });
}

/** The caller also touches the apps. */
function addNote({ state: { history } }: Turn, appIds: readonly string[], note: DeploymentNote): void {
  const only = [note];
  for (const appId of appIds) history.notes.set(appId, history.notes.get(appId)?.concat(note) ?? only);
}

/** Turns the notes of an app into entries. */
export function recordNotes(turn: Turn, appId: string): void {
  const { history } = turn.state;
  const notes = history.notes.get(appId);
  if (!notes) return;
  history.notes.delete(appId);
  for (const note of notes) (note.reason === undefined ? recordChange : recordStopped)(turn, appId, note);
}

function recordChange(turn: Turn, appId: string, { plan, atMs }: DeploymentNote): void {
  const { history } = turn.state;
  const facts = changeFacts(plan, appId);
  if (!facts || codesOf(turn, appId, plan).some((code) => historyKindOf[code] !== "deployment")) return;
  const version = plan.change.apps[appId]?.after?.version;
  history.add(turn, appId, { ...facts, version, deploymentId: plan.id, principal: plan.principal }, atMs);
  if (facts.code === "created") history.markCreated(turn, appId);
  if (facts.code === "deleted") history.markDeleted(turn, appId);
}

/** An app whose part of the deployment has finished is not affected. */
function recordStopped(turn: Turn, appId: string, { plan, atMs, reason, principal }: DeploymentNote): void {
  if (!isRollout(plan, appId) || codesOf(turn, appId, plan).includes("deployed")) return;
  const version = plan.change.apps[appId]?.after?.version;
  turn.state.history.add(turn, appId, { code: "deploymentStopped", reason, principal, version, deploymentId: plan.id }, atMs);
}

/** Records that a deployment has finished its last action for an app, even if it continues with other apps. */
export function recordRolledOut(turn: Turn, plan: DeploymentPlan, appId: string): void {
  if (!isRollout(plan, appId) || codesOf(turn, appId, plan).includes("deployed")) return;
  recordHistory(turn, appId, { code: "deployed", version: plan.change.apps[appId]?.after?.version, deploymentId: plan.id });
}

/** Whether the plan launches a new configuration. The outcome of mere scaling is not recorded, because it would evict those. */
function isRollout({ change }: DeploymentPlan, appId: string): boolean {
  const { before, after } = change.apps[appId] ?? {};
  if (!after) return false;
  // The versions are equal if the plan took over an unfinished update from a cancelled deployment.
  return before?.version === after.version || before?.versionInfo.lastConfigChangeAt !== after.versionInfo.lastConfigChangeAt;
}

function codesOf({ state }: Turn, appId: string, plan: DeploymentPlan): readonly HistoryCode[] {
  return state.history.of(appId).flatMap(({ code, deploymentId }) => (deploymentId === plan.id ? code : []));
}

function changeFacts(plan: DeploymentPlan, appId: string): HistoryFacts | undefined {
  const { before, after } = plan.change.apps[appId] ?? {};
  if (!after) return before ? { code: "deleted" } : undefined;
  if (!before) return { code: "created", to: after.onEveryAgent ? undefined : after.instances };
  if (before.version === after.version) return undefined;
  const fields = changedFields(before, after);
  const counts = before.instances === after.instances ? undefined : { from: before.instances, to: after.instances };
  if (plan.isReturn) return { code: "rolledBack", fields, ...counts };
  if (fields.length > 0) return { code: "updated", fields, ...counts };
  if (before.versionInfo.lastConfigChangeAt !== after.versionInfo.lastConfigChangeAt) return { code: "restarted", ...counts };
  return counts && { code: "scaled", ...counts };
}

/** `scaling` holds the instance count of a pod. */
const omittedFields: ReadonlySet<string> = new Set(["version", "versionInfo", "instances", "scaling"]);

/** Returns only names, because values can be large. The stored versions have the values. */
function changedFields(before: App, after: App): string[] {
  const [old, now] = [fieldsOf(before), fieldsOf(after)];
  return [...new Set([...Object.keys(now), ...Object.keys(old)])]
    .sort()
    .filter(
      (name) => !omittedFields.has(name) && old[name] !== now[name] && JSON.stringify(old[name]) !== JSON.stringify(now[name]),
    );
}

function fieldsOf(app: App): Readonly<Record<string, unknown>> {
  return { ...definitionToJson(app) };
}
