import { helpFor } from "../explain/advice.ts";
import type { Cause } from "../explain/causes.ts";
import { causeText, fitText, mismatchText } from "../explain/explain-text.ts";
import { type AgentMisfit, explain } from "../explain/explain.ts";
import { forbidden, type Sees, viewOf } from "../rights/rights.ts";
import type { App } from "../runspec/app/app.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { json, refusalAnswer } from "./answers.ts";
import { getApp } from "./apps-read.ts";
import type { Read } from "./request.ts";

/** Not of Marathon: why an app waits, as data and in words. An app that is itself called explain is shown as an app. */
export const explainApp: Read = (state, [path = ""], request, nowMs) => {
  const id = absoluteId(path);
  const isApp = state.root.apps.has(`${id}/explain`);
  const refusal = forbidden(state, request, "view_apps", isApp ? `${id}/explain` : id);
  if (refusal) return refusalAnswer(refusal);
  if (isApp) return getApp(state, [`${id}/explain`], request, nowMs);
  const app = state.root.apps.get(id);
  return app ? json(explainedJson(state, app, nowMs, viewOf(state, request))) : refusalAnswer({ kind: "appNotFound", id });
};

/** The explanation, each of its parts with its sentence as `text`. */
export function explainedJson(state: MarathonState, app: App, nowMs: number, sees: Sees): Record<string, unknown> {
  const { causes, agents, ...rest } = explain(state, app, nowMs);
  const explained = {
    ...rest,
    frameworkId: state.frameworkId,
    causes: [
      ...unknownFields(state, app),
      ...missingDependencies(state, app),
      ...causes.map((cause) => causeJson(visiblePart(cause, sees), nowMs)),
    ],
    lastTaskFailure: state.failures.get(app.id),
    agents: agents.map(misfitJson),
  };
  return { ...explained, help: helpFor(explained) };
}

function visiblePart(cause: Cause, sees: Sees): Cause {
  if (cause.kind !== "waitsForDeployment") return cause;
  const blockers = cause.blockers.filter(({ appId }) => sees(appId));
  return blockers.length === cause.blockers.length ? cause : { ...cause, blockers, hasHiddenBlockers: true };
}

/** One instance instead of three may be a misspelt `instances`. */
function unknownFields({ unknownFields }: MarathonState, { id }: App): { kind: string; text: string }[] {
  const texts = unknownFields.get(id)?.texts ?? [];
  return texts.map((text) => ({ kind: "unknownField", text: `in the last change of the definition: ${text}` }));
}

/** Marathon waits for nothing that isn't there: mostly it is misspelt. */
function missingDependencies({ root }: MarathonState, { dependencies }: App): { kind: string; text: string }[] {
  const missing = dependencies.filter((id) => !root.apps.has(id) && !root.groups.has(id));
  return missing.map((id) => ({
    kind: "missingDependency",
    text: `it depends on ${id}, which does not exist: nothing is waited for`,
  }));
}

export function causeJson(cause: Cause, nowMs: number): Cause & { readonly text: string } {
  return { ...cause, text: causeText(cause, nowMs) };
}

export function misfitJson<M extends Omit<AgentMisfit, "atMs">>({ mismatches, changes, ...agent }: M) {
  return {
    ...agent,
    mismatches: mismatches.map((mismatch) => ({ ...mismatch, text: mismatchText(mismatch) })),
    changes: changes.map((change) => ({ ...change, text: fitText(change) })),
  };
}
