import type { Answer, Query } from "../messages.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import { type Refusal, wordsOf } from "../refusal.ts";

export function json(value: unknown, status = 200, headers?: Readonly<Record<string, string>>): Answer {
  return { status, body: JSON.stringify(value), headers };
}

export function text(body: string, status = 200): Answer {
  return { status, body, contentType: "text/plain" };
}

/** The body and header of every answer that starts a deployment. */
export function deploymentStarted(plan: DeploymentPlan, status = 200, headers: Readonly<Record<string, string>> = {}): Answer {
  return json({ version: plan.version, deploymentId: plan.id }, status, { ...deploymentHeader(plan), ...headers });
}

export function deploymentHeader(plan: DeploymentPlan): Readonly<Record<string, string>> {
  return { "Marathon-Deployment-Id": plan.id };
}

/** A boolean as Java reads it: only "true" is true. An empty one (`?force`, `?force=`) counts as not given. */
export function flag(query: Query, name: string, absent = false): boolean {
  const value = query[name]?.[0]?.trim() ?? "";
  return value === "" ? absent : value.toLowerCase() === "true";
}

export function refusalAnswer(refusal: Refusal): Answer {
  const { status, ...body } = wordsOf(refusal);
  return json(body, status);
}
