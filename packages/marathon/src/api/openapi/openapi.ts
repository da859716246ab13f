/** The REST API as an OpenAPI 3.1 document: its bodies are the schemas that requests are checked by. */
import { z } from "zod";
import { rawAppSchema } from "../../runspec/app/app-schema.ts";
import { rawGroupShell } from "../../runspec/group-schema.ts";
import { jobSchema, scheduleSchema } from "../../runspec/job/job.ts";
import { rawPodSchema } from "../../runspec/pod/read-pod.ts";
import { secretSchema } from "../secrets.ts";
import { type BodyName, describedRoutes, queries } from "./described-routes.ts";

/** What this reads of a route. */
export interface RoutePath {
  readonly method: string;
  /** `*` stands for an id with its slashes, `:` for one segment. */
  readonly path: string;
}

type Json = Readonly<Record<string, unknown>>;

/** @param version of the API that is spoken: Marathon's */
export function openApi(
  routes: readonly RoutePath[],
  version: string,
): Json & { readonly components: { readonly schemas: Readonly<Record<string, Json>> } } {
  const paths: Record<string, Record<string, Json>> = {};
  for (const route of routes) (paths[namedPath(route.path).path] ??= {})[route.method.toLowerCase()] = operation(route);
  return {
    openapi: "3.1.0",
    info: {
      title: "Marathon",
      version,
      description:
        "Apps and jobs of a cluster. An app's id may have slashes, and a field that nobody knows is ignored: a Warning header names it.",
    },
    paths,
    components: { schemas: schemas() },
  };
}

function operation({ method, path }: RoutePath): Json {
  const { summary, body, query = [], status = 200 } = describedRoutes[`${method} ${path}`] ?? { summary: "" };
  const inPath = namedPath(path).names.map((name) => ({ name, in: "path", required: true, schema: { type: "string" } }));
  const inQuery = query.map((name) => ({ name, in: "query", description: queries[name], schema: { type: "string" } }));
  return {
    summary,
    parameters: [...inPath, ...inQuery],
    ...(body && { requestBody: { required: true, content: jsonContent(body) } }),
    responses: {
      [status]: { description: "Done, or begun: then the header Marathon-Deployment-Id names the deployment" },
      default: { description: "Refused, with what is wrong", content: jsonContent("Problem") },
    },
  };
}

// "/v2/apps/*/versions/:" -> "/v2/apps/{appId}/versions/{version}"
function namedPath(path: string): { readonly path: string; readonly names: readonly string[] } {
  const names: string[] = [];
  let before = "";
  const segments = path.split("/").map((segment) => {
    if (segment !== ":" && !segment.startsWith("*")) return (before = segment);
    names.push(segmentNames[before] ?? "id");
    before = segment.slice(1);
    return `{${names.at(-1)}}${before}`;
  });
  return { path: segments.join("/"), names };
}

/** By the segment in front of it. */
const segmentNames: Readonly<Record<string, string>> = {
  apps: "appId",
  groups: "groupId",
  tasks: "taskId",
  queue: "appId",
  deployments: "deploymentId",
  versions: "version",
  jobs: "jobId",
  "scheduled-jobs": "jobId",
  schedules: "scheduleId",
  runs: "runId",
  pods: "podId",
  secrets: "name",
  volumes: "volumeId",
  "::versions": "version",
  "::instances": "instanceId",
};

function jsonContent(name: BodyName | "Problem"): Json {
  return { "application/json": { schema: reference(name) } };
}

function reference(name: string): Json {
  return { $ref: `#/components/schemas/${name}` };
}

function schemas(): Readonly<Record<string, Json>> {
  const group = schemaOf(rawGroupShell) as { readonly properties: Json };
  const lists = {
    apps: { type: "array", items: reference("App") },
    pods: { type: "array", items: reference("Pod") },
    groups: { type: "array", items: reference("Group") },
  };
  const names = { type: "array", items: { type: "string" } };
  const bodies: Readonly<Record<BodyName, Json>> = {
    App: schemaOf(rawAppSchema),
    Apps: lists.apps,
    Pod: schemaOf(rawPodSchema),
    InstanceIds: names,
    Group: { ...group, properties: { ...group.properties, ...lists } },
    Definitions: { type: "array", items: { anyOf: ["App", "Pod", "Group", "Apps"].map(reference) } },
    Job: schemaOf(jobSchema),
    Schedule: schemaOf(scheduleSchema),
    Secret: schemaOf(secretSchema),
    TaskIds: { type: "object", required: ["ids"], properties: { ids: names } },
  };
  const errors = { type: "object", properties: { path: { type: "string" }, errors: names } };
  const details = { anyOf: [{ type: "string" }, { type: "array", items: errors }] };
  return { ...bodies, Problem: { type: "object", required: ["message"], properties: { message: { type: "string" }, details } } };
}

function schemaOf(schema: z.ZodType): Json {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io: "input", unrepresentable: "any" });
  return rest;
}
