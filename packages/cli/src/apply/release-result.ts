import { ifAvailable, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

/**
 * Returns the last line of an `apply`, or undefined if the request made no release of the group.
 * @throws CommandError if the release did not succeed
 */
export async function releaseResult(marathon: string, id: string, version: string): Promise<string | undefined> {
  const { releases = [], rollbackTarget } = (await ifAvailable(marathonAt(marathon).releases.list(id))) ?? {};
  const release = releases.find((one) => one.version === version && one.kind === "update");
  if (!release) return undefined;
  const { number, outcome, reason } = release;
  // A rollback would not undo a release that has only restarted services for a secret.
  const hasEffect =
    outcome !== "succeeded" || release.changes.some(({ change, fields }) => change !== "update" || fields.length > 0);
  const canRollBack = release === releases[0] && rollbackTarget !== undefined && hasEffect;
  const rollback = canRollBack ? ` To return to release ${rollbackTarget}, run "mesolite rollback ${id}".` : "";
  const subject = `Release ${number} of ${id}`;
  if (outcome === "succeeded") return `${subject} succeeded.${rollback}`;
  if (outcome === "deploying") return `${subject} is in progress; "mesolite explain ${id}" shows its state.${rollback}`;
  const ended = `${subject} ${outcome === "failed" ? "failed" : "was cancelled"}${reason ? `: ${reason}` : ""}`;
  throw new CommandError(`${ended}\nRun "mesolite explain ${id}" to see what runs now.${rollback}`);
}
