/** The description of one route, and the parameters and errors that routes share. */
import type { ErrorCode } from "./errors.ts";
import { type AnySchema, array, boolean, enumOf, string } from "./schema.ts";

export interface Response {
  readonly description: string;
  /** The schema of the body by media type. Absent if there is no body. */
  readonly content?: Readonly<Record<string, AnySchema>> | undefined;
  readonly headers?: readonly (keyof typeof responseHeaders)[];
}

export type Errors = Readonly<Record<number, readonly ErrorCode[]>>;

type Permission = `${"view" | "create" | "update" | "delete"}_apps` | `${"view" | "update"}_marathon` | "watch_services";

export interface Operation {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** An OpenAPI path template. Its parameters are keys of `pathParameters`. */
  readonly path: string;
  readonly summary: string;
  readonly query?: Readonly<Record<string, AnySchema>>;
  /** The schema of the request body by media type. */
  readonly body?: Readonly<Record<string, AnySchema>>;
  /** See {@link maxBodyBytesOf} for the default. It is `Infinity` if the handler streams the body, under a limit of its own. */
  readonly maxBodyBytes?: number;
  /** The server reads the body only if the caller has one of these permissions for something. See {@link permissionsOf}. */
  readonly permissions?: readonly Permission[];
  readonly responses: Readonly<Record<number, Response>>;
  /** The errors of this route, in addition to the common ones that {@link errorsOf} adds. */
  readonly errors?: Errors;
  /** True if the route forwards an agent's error responses, which are plain text. */
  readonly forwardsErrors?: true;
}

/** For a group or a list, which may have thousands of definitions. */
export const bulkBodyBytes = 64 * 2 ** 20;

/** The default is the size limit of one definition in Apache Marathon's store. Clients also send `{}` where no body is needed. */
export function maxBodyBytesOf({ body, maxBodyBytes }: Operation): number {
  return maxBodyBytes ?? (body ? 2 ** 20 : 2 ** 16);
}

/** By default, a route that takes a body is for the callers who may change some app. */
export function permissionsOf({ body, permissions }: Operation): readonly Permission[] {
  return permissions ?? (body ? ["update_apps", "create_apps", "delete_apps"] : []);
}

/** The parameters that path templates can use. If `hasSlashes` is set, the value may span several path segments. */
export const pathParameters: Readonly<Record<string, { readonly description: string; readonly hasSlashes?: true }>> = {
  appId: { description: "The ID of the app.", hasSlashes: true },
  podId: { description: "The ID of the pod.", hasSlashes: true },
  serviceId: { description: "The ID of the app or pod.", hasSlashes: true },
  groupId: { description: "The ID of the group.", hasSlashes: true },
  name: { description: "The name of the secret.", hasSlashes: true },
  path: { description: "The path of the file.", hasSlashes: true },
  version: { description: "A stored version, which is an ISO 8601 timestamp." },
  taskId: { description: "A task ID or an instance ID." },
  instanceId: { description: "The instance ID." },
  deploymentId: { description: "The ID of the deployment." },
  volumeId: { description: "The ID or the persistence ID of the volume." },
  operationId: { description: "The ID of the volume operation." },
  host: { description: "The host name." },
  watchId: { description: "The `watchId` in the first event of the stream." },
  jobId: { description: "The ID of the job." },
  scheduleId: { description: "The ID of the schedule." },
  runId: { description: "The ID of the run." },
  agentId: { description: "The ID of the agent." },
  operation: { description: "The endpoint of the agent's files API to call: `browse`, `read` or `download`." },
};

export const responseHeaders = {
  "Marathon-Deployment-Id": "The ID of the deployment that carries out the change.",
  Location: "The URL of the resource.",
  Warning: "Lists up to five unknown fields and up to five load balancer labels that Marathon ignored in the request.",
} as const;

export const force = boolean(
  "Cancels any deployment in progress that changes the same apps. Without this parameter, such a conflict returns status 409.",
).default(false);
export const dryRun = boolean("Performs a dry run: changes nothing, and returns the plan of the change with status 200.").default(
  false,
);

export function embed(values: readonly string[], description = "Additional data to include."): AnySchema {
  return array(enumOf(values), description).optional();
}

export function optionalText(description: string): AnySchema {
  return string(description).optional();
}

/** Errors that occur before routing. Their bodies are plain text, as on the master and the agent, so they have no error code. */
export const textErrors: Readonly<Record<number, string>> = {
  401: "The request has no valid credentials.",
  403: "The request comes from a web page of another origin.",
  429: "The client is throttled after repeated failed logins. The `Retry-After` header specifies how long to wait.",
};

/**
 * The errors that any route can return. They come from authorization, from proxying to the leader, and from the server's limits.
 */
const errorsOfAllRoutes: Errors = {
  400: ["badRequest"],
  403: ["forbidden"],
  500: ["internalError"],
  502: ["badGateway"],
  503: ["unavailable", "tooManyRequests"],
};

const errorsOfWrites: Errors = { 400: ["invalidJson"], 413: ["payloadTooLarge"], 503: ["diskFull"] };

function mergeErrors(...all: readonly Errors[]): Errors {
  const merged: Record<string, readonly ErrorCode[]> = {};
  for (const [status, codes] of all.flatMap((errors) => Object.entries(errors)))
    merged[status] = [...new Set([...(merged[status] ?? []), ...codes])];
  return merged;
}

/** Returns every error status of an operation with its codes. */
export function errorsOf({ method, errors = {} }: Operation): Errors {
  return mergeErrors(errors, method === "GET" ? {} : errorsOfWrites, errorsOfAllRoutes);
}

/** Returns the names of the parameters of a path template, in order. */
export function parameterNamesOf(path: string): readonly string[] {
  return [...path.matchAll(/\{(\w+)\}/g)].map(([, name = ""]) => name);
}

/** Returns a pattern that matches the decoded paths of a template and captures its parameters. */
export function pathPatternOf(path: string): RegExp {
  const source = path
    .replaceAll(".", "\\.")
    .replace(/\{(\w+)\}/g, (_, name: string) => (pathParameters[name]?.hasSlashes ? "(.+)" : "([^/]+)"));
  return new RegExp(`^${source}$`);
}
