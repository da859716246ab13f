import type { Consent, Plan } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import { change, marathonAt } from "../cluster/request.ts";
import type { Definition } from "./read-definitions.ts";
import { writeErr } from "../terminal/print.ts";

interface Sending {
  readonly force?: boolean | undefined;
  readonly accept?: readonly Consent[] | undefined;
  /** Changes nothing. The response describes what would happen. */
  readonly dryRun?: boolean;
  /** The definition was already sent as a dry run, which printed its warnings. */
  readonly isPlanned?: boolean;
}

/**
 * Sends a definition to its route, and again if it can answer an objection.
 * @returns the body of the response
 * @throws CommandError if Marathon rejects the definition
 */
export async function send(definition: Definition, marathon: string, how: Sending): Promise<unknown> {
  const { file, route, uploadIndex, textWith } = definition;
  const text = textWith?.([]) ?? definition.text;
  const options = {
    body: text,
    force: how.force,
    accept: how.accept,
    isReadOnly: how.dryRun,
    query: { dryRun: how.dryRun, uploadIndex },
  };
  const request = marathonAt(marathon).write<object>(
    route ? (route.method ?? "PUT") : "POST",
    route?.path ?? "/v2/apps",
    options,
  );
  // Another release may have come between the plan and the request, so a refusal can have new objections too.
  const { objections = [] }: Pick<Plan, "objections"> = await request.then(
    (result) => result.body ?? {},
    (error: unknown) =>
      error instanceof ClientError && error.code === "changeRefused" ? (JSON.parse(error.body) as object) : {},
  );
  if (textWith && textWith(objections) !== text) return send(definition, marathon, how);
  const { body, deploymentId, warnings } = await change(file, request);
  if (!how.isPlanned) for (const warning of warnings) writeErr(`${file}: ${warning}\n`);
  // For a pod, the body is the definition, and the deployment ID is only in a header.
  return deploymentId === undefined ? body : { ...body, deploymentId };
}
