/** The error codes of Marathon's REST API. This module has no imports, so that clients can load it without the schemas. */

/** The meaning of each code. A released code is never renamed or removed. */
export const errorCodes = {
  badRequest: "The request is malformed.",
  invalidJson: "The body is missing or is not valid JSON.",
  invalidParameter: "A path or query parameter has an invalid value.",
  invalidField: "A field is missing, has the wrong type or is out of range. `details` lists the fields.",
  validationFailed: "The definition breaks a validation rule. `details` lists the fields.",
  unauthenticated: "The request has no valid credentials.",
  forbidden: "The caller lacks a permission, or an app policy denies the definition.",
  featureDisabled: "The request requires a flag that Marathon was not started with.",
  routeNotFound: "No route matches the request path.",
  methodNotAllowed: "The route does not support this method.",
  appNotFound: "The app, or the requested version of it, does not exist.",
  podNotFound: "The pod, or the requested version of it, does not exist.",
  groupNotFound: "The group, or the requested version of it, does not exist.",
  taskNotFound: "The task does not exist.",
  instanceNotFound: "The pod instance does not exist.",
  deploymentNotFound: "The deployment does not exist or has finished.",
  jobNotFound: "The job does not exist.",
  runNotFound: "The job run does not exist or has finished.",
  scheduleNotFound: "The schedule does not exist.",
  serviceNotFound: "No app or pod has this ID.",
  secretNotFound: "The secret does not exist.",
  volumeNotFound: "The persistent volume does not exist.",
  artifactNotFound: "The artifact does not exist.",
  agentNotFound: "The master does not know the agent.",
  notFound: "The requested resource does not exist, and no more specific code applies.",
  alreadyExists: "The ID is already taken.",
  inUse: "The resource cannot be deleted because it is in use.",
  lockedByDeployment:
    "A deployment in progress is already changing the same apps. `deployments` lists the conflicting deployments.",
  changeRefused: "The request has `enforce`, and the change would cause a harm that it does not accept. `objections` lists them.",
  conflict: "The request conflicts with the current state, and no more specific code applies.",
  runTooLarge: "The job run could not start even if the cluster were empty.",
  patternTooSlow: "The pattern of a log search takes too long to match.",
  tooManyDeployments: "The limit of --max_running_deployments is reached.",
  tooManyRequests: "Too many requests are in progress. Retry later.",
  payloadTooLarge: "The body is too large.",
  diskFull: "Marathon has no disk space to store the change.",
  badGateway: "A request to the leader or to an agent failed.",
  unavailable: "There is no leader, or Marathon is starting or shutting down. Retry later.",
  internalError: "An unexpected error occurred. Marathon's log has the details.",
} as const;

export type ErrorCode = keyof typeof errorCodes;

const codesByStatus: Readonly<Record<number, ErrorCode>> = {
  401: "unauthenticated",
  403: "forbidden",
  404: "notFound",
  405: "methodNotAllowed",
  409: "conflict",
  413: "payloadTooLarge",
  422: "validationFailed",
  429: "tooManyRequests",
  502: "badGateway",
  503: "unavailable",
  504: "badGateway",
  507: "diskFull",
};

/** Returns the most general code for an HTTP error status. */
export function errorCodeOfStatus(status: number): ErrorCode {
  return codesByStatus[status] ?? (status < 500 ? "badRequest" : "internalError");
}

/**
 * Returns the code of an error response. Apache Marathon sends no code, so this function
 * derives one from the error message. No other function may derive a code from a Marathon message. The derived code is
 * `agentNotFound` for a missing agent, and `notFound` for any other missing resource. A newer server may return a code that is
 * not in `errorCodes`.
 * @param body the parsed JSON, or the text of a body that is not JSON
 */
export function errorCodeOf(status: number, body: unknown): ErrorCode {
  const fields: { readonly code?: unknown; readonly message?: unknown } =
    typeof body === "object" && body !== null ? body : { message: body };
  if (typeof fields.code === "string") return fields.code as ErrorCode;
  const message = typeof fields.message === "string" ? fields.message : "";
  if (status === 409 && message.includes(" is locked")) return "lockedByDeployment";
  if (status === 404 && message.startsWith("There is no agent")) return "agentNotFound";
  if (status === 404 && !message.includes("does not exist")) return "routeNotFound";
  return errorCodeOfStatus(status);
}

/** The validation error for a malformed ID of an app, pod or group. Clients match on this wording of Marathon. */
export const invalidIdError =
  "must fully match regular expression '^(([a-z0-9]|[a-z0-9][a-z0-9\\-]*[a-z0-9])\\.)*([a-z0-9]|[a-z0-9][a-z0-9\\-]*[a-z0-9])|(\\.|\\.\\.)$'";

/** The message that the CLI and the web UI show instead of {@link invalidIdError}. */
export const invalidIdText =
  "is not a valid ID: use lowercase letters, digits, hyphens and dots, and start and end each part with a letter or digit, as in /shop/web-2";
