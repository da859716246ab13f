/**
 * The only place where the CLI asks how old a cluster is. Marathon reports the version of Apache's API instead of its own, but it
 * has objections exactly from the oldest supported release on.
 */
import type { Info, Objection, Plan } from "@mesolite/api";
import { oldestVersion } from "@mesolite/base";
import { CommandError } from "../report.ts";
import { marathonAt } from "./request.ts";

const refusal = `This cluster is older than Mesolite ${oldestVersion}, which this CLI needs. Nothing was changed.
Upgrade the cluster to ${oldestVersion} with the CLI of ${oldestVersion} first.`;

/** Reads `/v2/info`. Apache Marathon passes the check. @throws ClientError, or CommandError if the cluster is too old */
export async function checkedInfo(marathon: string): Promise<Info> {
  const info = await marathonAt(marathon).info({ embed: ["hasObjections"] });
  if (info.buildref === "mesolite" && !info.hasObjections) throw new CommandError(refusal);
  return info;
}

/** Like `checkedInfo`, for a command that sends Compose services. An older Marathon would deploy them as plain apps. */
export async function checkedInfoForProjects(marathon: string): Promise<Info> {
  const info = await checkedInfo(marathon);
  if (info.buildref !== "mesolite" || info.storesProjects) return info;
  throw new CommandError(`This cluster runs Mesolite ${oldestVersion}, which cannot deploy the projects of this CLI. Nothing was changed.
Run "mesolite cluster upgrade" first, or use the CLI of ${oldestVersion}.`);
}

/** For a command that starts with a dry run which Apache Marathon lacks. @throws CommandError if the cluster is too old */
export function checkedObjections({ objections }: Pick<Plan, "objections">): readonly Objection[] {
  if (!objections) throw new CommandError(refusal);
  return objections;
}
