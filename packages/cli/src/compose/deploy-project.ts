/** The steps that `apply` and `plan` take for a Compose project, in addition to those for its group. */
import type { Group } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { type ConvertedProject, positionOfField, problemLine } from "@mesolite/compose";
import { attempt, change, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";

/**
 * Returns the deployed group, if any. For Marathon 0.4.0, which has no objections, also rejects a group with other members than the
 * project's services.
 * @throws CommandError
 */
export async function deployedGroup(
  file: string,
  { group }: ConvertedProject,
  marathon: string,
  hasObjections: boolean,
): Promise<Group | undefined> {
  const outcome = await attempt(marathonAt(marathon).groups.get(group.id));
  if (outcome.kind === "notFound") return undefined;
  if (outcome.kind === "failed") {
    const advice = ". To deploy the project in your team's group, add --group TEAM";
    throw new CommandError(outcome.message + (outcome.isForbidden ? advice : ""));
  }
  const existing = outcome.value;
  const services = new Set(existing.apps?.flatMap(({ id, labels }) => (isComposeService({ labels }) ? id : [])));
  const [first, ...more] = memberIds(existing).filter((id) => !services.has(id));
  if (hasObjections || first === undefined) return existing;
  const others = more.length === 0 ? `${first}, which is` : `${first} and ${more.length} more, which are`;
  throw new CommandError(
    `${file}: the project would replace or remove ${others} not from this Compose project. Set another "name" in the file, or move the apps out of the group ${group.id}`,
  );
}

function memberIds({ apps = [], pods = [], groups = [] }: Group): string[] {
  return [...[...apps, ...pods].map(({ id }) => id), ...groups.flatMap(memberIds)];
}

/** Stores the secrets of a project in a Marathon that cannot take them with the release. @throws CommandError */
export async function storeSecrets(file: string, { secrets }: ConvertedProject, marathon: string): Promise<void> {
  for (const { name, value } of secrets) {
    if (value === "generated")
      throw new CommandError(`${file}: this Marathon cannot generate the secret ${name}. Upgrade the cluster`);
    const request = marathonAt(marathon).secrets.set(name, { base64: Buffer.from(value).toString("base64") });
    await change(`${file}: secret ${name}`, request);
    await print(`Secret ${name} stored\n`);
  }
}

/** Rewrites an error message of Marathon so that it refers to the project's files. An unknown message is returned unchanged. */
export function inProjectTerms(message: string, project: ConvertedProject): string {
  return message.replace(/^.+$/gm, (line) => lineInProjectTerms(line, project));
}

function lineInProjectTerms(message: string, project: ConvertedProject): string {
  const [, id = "", path = "", reason = ""] = /'(\/[^']*)' is not allowed: (\/\S+ )?(.*)/s.exec(message) ?? [];
  const source = project.sources.get(id);
  if (!source) return withAppIds(message, project);
  const text = path === "" ? reason : `${path.startsWith("/user") ? "the user" : "this setting"} ${reason}`;
  return problemLine({ ...positionOfField(source, path), severity: "error", message: text });
}

/** Replaces the positions of apps in an error message of Marathon, such as `/apps(1)/mem`, with their IDs. */
function withAppIds(message: string, { group }: ConvertedProject): string {
  return message.replace(/^( *)\/apps\((\d+)\)\/?/gm, (path, indent: string, index: string) => {
    const id = group.apps[Number(index)]?.["id"];
    return typeof id === "string" ? `${indent}${id}: /` : path;
  });
}
