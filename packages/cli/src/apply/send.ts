import type { Consent } from "@mesolite/api";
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

/** Sends a definition to its route. @returns the body of the response @throws CommandError if Marathon rejects the definition */
export async function send({ file, text, route, uploadIndex }: Definition, marathon: string, how: Sending): Promise<unknown> {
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
  const { body, deploymentId, warnings } = await change(file, request);
  if (!how.isPlanned) for (const warning of warnings) writeErr(`${file}: ${warning}\n`);
  // For a pod, the body is the definition, and the deployment ID is only in a header.
  return deploymentId === undefined ? body : { ...body, deploymentId };
}
