import type { ApiError, DeploymentResult, ErrorCode } from "@mesolite/api";
import type { ApiResponse, Query } from "../messages.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import { type Refusal, errorResponseOf } from "../refusal.ts";

/** @template Body a response type from `@mesolite/api`. The compiler checks `value` against this type. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- Callers name it to have their literal checked.
export function json<Body>(value: Body, status = 200, headers?: Readonly<Record<string, string>>): ApiResponse {
  return { status, body: JSON.stringify(value), headers };
}

export function text(body: string, status = 200): ApiResponse {
  return { status, body, contentType: "text/plain" };
}

/** Builds the response to a request that started a deployment. The deployment ID is in both the body and a header. */
export function deploymentStarted(
  plan: DeploymentPlan,
  status = 200,
  headers: Readonly<Record<string, string>> = {},
): ApiResponse {
  return json<DeploymentResult>({ version: plan.version, deploymentId: plan.id }, status, {
    ...deploymentHeader(plan),
    ...headers,
  });
}

export function deploymentHeader(plan: DeploymentPlan): Readonly<Record<string, string>> {
  return { "Marathon-Deployment-Id": plan.id };
}

/** Parses a boolean query parameter as Java does: only "true" is true. An empty value (`?force`, `?force=`) counts as absent. */
export function flag(query: Query, name: string, absent = false): boolean {
  const value = query[name]?.[0]?.trim() ?? "";
  return value === "" ? absent : value.toLowerCase() === "true";
}

export function refusalResponse(refusal: Refusal): ApiResponse {
  const { status, ...body } = errorResponseOf(refusal);
  return json<ApiError>(body, status);
}

export function errorResponse(status: number, code: ErrorCode, message: string, details?: string): ApiResponse {
  return json<ApiError>({ message, details, code }, status);
}
