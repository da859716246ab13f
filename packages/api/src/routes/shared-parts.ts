/** The parameters, responses and errors that the routes of several resources share. */
import { appStateEmbeds } from "../app-state.ts";
import { deploymentResultSchema } from "../deployments.ts";
import type { ErrorCode } from "../errors.ts";
import { dryRun, type Errors, force, optionalText, type Response } from "../operation.ts";
import { planSchema } from "../plan.ts";
import { type AnySchema, boolean, string, union } from "../schema.ts";
import { taskListSchema } from "../tasks.ts";
import { enforcement } from "../objections.ts";

export function json(schema: AnySchema): Readonly<Record<string, AnySchema>> {
  return { "application/json": schema };
}

export function returns(schema: AnySchema, description = schema.annotations.description ?? ""): Response {
  return { description, content: json(schema) };
}

export function created(schema: AnySchema, description: string): Response {
  return { ...returns(schema, description), headers: ["Marathon-Deployment-Id", "Location", "Warning"] };
}

/**
 * Describes the response to a request that changes something. The body matches one of `schemas`, or is a plan if the request was
 * a dry run. Both cases have status 200.
 */
export function changed(schemas: readonly AnySchema[], description: string): Response {
  return {
    ...returns(union([...schemas, planSchema]), `${description} With \`dryRun\`, the response is the plan instead.`),
    headers: ["Marathon-Deployment-Id", "Warning"],
  };
}

export function killed(schema: AnySchema): Response {
  return changed(
    [schema, deploymentResultSchema],
    "The task or tasks that are being killed. With `scale`, the response is the deployment instead.",
  );
}

export function changeErrors(...notFound: readonly ErrorCode[]): Errors {
  return {
    403: ["tooManyDeployments"],
    ...(notFound.length > 0 ? { 404: notFound } : ({} as Errors)),
    409: ["lockedByDeployment", "alreadyExists", "changeRefused", "conflict"],
    422: ["invalidField", "validationFailed", "invalidParameter"],
  };
}

export function removalErrors(...notFound: readonly ErrorCode[]): Errors {
  const errors = changeErrors(...notFound);
  return { ...errors, 409: [...(errors[409] ?? []), "inUse"] };
}

export function appEmbeds(prefix: string): readonly string[] {
  const ofMarathon = ["tasks", "counts", "deployments", "readiness", "lastTaskFailure", "failures", "taskStats"];
  return [...ofMarathon, ...appStateEmbeds].map((name) => prefix + name);
}

export const change = { force, dryRun, ...enforcement };
export const deleteVolumes = boolean(
  "Also destroys the volumes of the instances, retained volumes, and the named volumes in the group that nothing else uses. For an app or pod, only the named volumes that it mounts.",
).default(false);
export const wipe = boolean("Also destroys the persistent volumes of the instances.").default(false);
export const kill = { scale: boolean("Scales the app down instead of replacing the tasks.").default(false), wipe, ...change };
export const rollback = {
  version: optionalText("The stored version to roll back to. The default is the last healthy version."),
  dryRun,
  ...enforcement,
};
export const planned = returns(planSchema, "The plan of the change. Returned only with `dryRun`.");
export const deployed = { 200: changed([deploymentResultSchema], "The deployment has started.") };
export const tasksOrText = {
  200: {
    description:
      "The tasks. The plain text format has one line for each service port, with tab-separated fields: the app, the service port, and the `host:port` of each running task.",
    content: { ...json(taskListSchema), "text/plain": string() },
  },
};
