import type { Objection } from "@mesolite/api";
import { fileListText } from "@mesolite/base";
import type { UploadCheck } from "../model/volume-report.ts";
import { type UploadChange, uploadChanges } from "../volumes/upload-changes.ts";
import type { Rule } from "./reviewed-change.ts";

/** Objects to an upload that would overwrite or delete data in a volume. The agent compares the files again at the launch. */
export const lostFiles: Rule = function* ({ state, update, uploadChecks }) {
  const changes = uploadChanges(state, update.deployment.plan).filter(({ undoes }) => undoes === undefined);
  yield changes.length / 10;
  const outdated = { kind: "failed", reason: "the volume has changed during the request" } as const;
  return changes.flatMap((change) => objectionsOf(change, uploadChecks?.[change.key] ?? outdated));
};

function objectionsOf({ app: { id, container }, containerPath, record }: UploadChange, check: UploadCheck): readonly Objection[] {
  const source = container?.volumes.find((one) => one.containerPath === containerPath)?.files?.source ?? containerPath;
  const agent = `the agent on ${record.agent.host}`;
  if (check.kind === "failed") {
    const text = `${id}: ${agent} has not compared ${source} with its volume: ${check.reason}. Try again, or use --force; the new version then fails to start if it would destroy files.`;
    return [{ code: "filesUnchecked", id, text, consent: "downtime" }];
  }
  if (check.kind !== "compared") return [];
  const found: Objection[] = [];
  const asData = `stop all uploads to the path, including code, with "x-mesolite: { paths: { ${source}: data } }"`;
  if (check.conflicts) {
    const text = `${id}: both this version and a service have changed these files of ${source}: ${fileListText(check.conflicts)}. To keep the service's files, apply with your copies reverted or removed, or ${asData}. To overwrite them, use --accept-data-loss, but replace a database only as a whole, with "mesolite volumes import ${record.appId}".`;
    found.push({ code: "filesConflict", id, text, consent: "dataLoss" });
  }
  if (check.removals) {
    const text = `${id}: this would delete files of ${source} that may be data: ${fileListText(check.removals)}. To keep them, apply from a directory that has them ("mesolite cp" fetches them), or ${asData}. To delete them, use --accept-data-loss.`;
    found.push({ code: "filesDeleted", id, text, consent: "dataLoss" });
  }
  return found;
}
