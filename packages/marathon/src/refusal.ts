import type { ApiError, ErrorCode, Objection } from "@mesolite/api";
import type { Refused, Violation } from "./runspec/failure.ts";

/** Why a request is rejected. */
export type Refusal =
  /** `kind` determines the HTTP status. If `code` is absent, the response uses the most general error code for that kind. */
  | {
      readonly kind: "badRequest" | "unprocessable" | "notFound" | "conflict";
      readonly message: string;
      readonly code?: ErrorCode;
    }
  | { readonly kind: "appNotFound" | "podNotFound" | "groupNotFound"; readonly id: string; readonly version?: string }
  | { readonly kind: "taskNotFound" | "deploymentNotFound"; readonly id: string }
  | Forbidden
  | { readonly kind: "locked"; readonly deployments: readonly string[] }
  | { readonly kind: "tooManyDeployments"; readonly limit: number }
  | { readonly kind: "changeRefused"; readonly objections: readonly Objection[] }
  | Refused;

/** A request that `--acls` denies. The message names the missing permission. */
export interface Forbidden {
  readonly kind: "forbidden";
  readonly message: string;
}

export function invalid(violations: readonly Violation[]): Refusal {
  return { kind: "invalid", violations };
}

/**
 * Returns the status and the body of the error response. Messages that Apache Marathon also sends must not change, because
 * clients match on them.
 */
export function errorResponseOf(refusal: Refusal): ApiError & { readonly status: number } {
  switch (refusal.kind) {
    case "badRequest":
      return { status: 400, message: refusal.message, code: refusal.code ?? "badRequest" };
    case "unprocessable":
      return { status: 422, message: refusal.message, code: refusal.code ?? "invalidParameter" };
    case "json":
      return { status: 422, message: "Invalid JSON", details: refusal.violations, code: "invalidField" };
    case "invalid":
      return { status: 422, message: "Object is not valid", details: refusal.violations, code: "validationFailed" };
    case "appNotFound":
      return { status: 404, message: `App '${refusal.id}' does not exist${inVersion(refusal.version)}`, code: refusal.kind };
    case "podNotFound":
      return { status: 404, message: `Pod '${refusal.id}' does not exist${inVersion(refusal.version)}`, code: refusal.kind };
    case "groupNotFound":
      return { status: 404, message: `Group '${refusal.id}' does not exist${inVersion(refusal.version)}`, code: refusal.kind };
    case "taskNotFound":
      return { status: 404, message: `Task '${refusal.id}' does not exist`, code: refusal.kind };
    case "deploymentNotFound":
      return { status: 404, message: `DeploymentPlan ${refusal.id} does not exist`, code: refusal.kind };
    case "notFound":
      return { status: 404, message: refusal.message, code: refusal.code ?? "notFound" };
    case "conflict":
      return { status: 409, message: refusal.message, code: refusal.code ?? "conflict" };
    case "forbidden":
      return { status: 403, message: refusal.message, code: "forbidden" };
    case "locked":
      return {
        status: 409,
        message: lockedMessage,
        deployments: refusal.deployments.map((id) => ({ id })),
        code: "lockedByDeployment",
      };
    case "changeRefused": {
      const { kind: code, objections } = refusal;
      return {
        status: 409,
        message: [...objections.map(({ text }) => text), "Nothing was changed."].join("\n"),
        objections,
        code,
      };
    }
    case "tooManyDeployments":
      return { status: 403, message: tooManyMessage(refusal.limit), code: refusal.kind };
  }
}

const lockedMessage =
  "App is locked by one or more deployments. Override with the option '?force=true'. View details at '/v2/deployments/<DEPLOYMENT_ID>'.";

function tooManyMessage(limit: number): string {
  return (
    `Max number (${limit}) of running deployments is achieved. Wait for one to finish, cancel one with ` +
    "DELETE /v2/deployments/<id>?force=true, or raise --max_running_deployments (a higher limit slows Marathon down)"
  );
}

function inVersion(version: string | undefined): string {
  return version === undefined ? "" : ` in version ${version}`;
}
