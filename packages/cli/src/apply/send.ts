import { askToChange } from "../cluster/change-request.ts";
import type { Definition } from "./read-definitions.ts";
import { writeErr } from "../terminal/print.ts";

interface Sending {
  readonly force?: boolean | undefined;
  /** Changes nothing: the answer says what would happen. */
  readonly dryRun?: boolean;
  /** It has been sent so before, and its warnings were told. */
  readonly isPlanned?: boolean;
}

/** Sends a definition to where it belongs. @returns the answer's JSON. @throws CommandError with what Marathon says against it */
export async function send({ file, text: json, route }: Definition, marathon: string, how: Sending): Promise<unknown> {
  const url = new URL(`${marathon}${route?.path ?? "/v2/apps"}`);
  if (how.force) url.searchParams.set("force", "true");
  if (how.dryRun) url.searchParams.set("dryRun", "true");
  const { text, headers } = await askToChange(url, { json, method: route && (route.method ?? "PUT"), about: file });
  if (!how.isPlanned) tellWarnings(file, headers["warning"]);
  const answer = JSON.parse(text) as object;
  // Of a pod the answer is its definition.
  const deploymentId = headers["marathon-deployment-id"];
  return deploymentId === undefined ? answer : { ...answer, deploymentId };
}

/** Fields that nobody knows, for example. */
function tellWarnings(file: string, header: unknown): void {
  for (const [, warning] of String(header ?? "").matchAll(/299 - "((?:[^"\\]|\\.)*)"/g))
    writeErr(`${file}: ${warning?.replace(/\\(.)/g, "$1")}\n`);
}
