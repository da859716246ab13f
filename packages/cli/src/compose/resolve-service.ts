import { posix } from "node:path";
import type { Project } from "@mesolite/api";
import { jobIdOfApp } from "@mesolite/api/job-id";
import { err, ok, type Result } from "@mesolite/base";
import { appSegmentOf, findProject, outlineProject, type ProjectOutline } from "@mesolite/compose";
import { textOf } from "../apply/definition-files.ts";
import { isAppOrJob } from "../change/find-app.ts";
import { ifAvailable, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { textOrNothing } from "./find-files.ts";
import { parentGroupsOf } from "./in-team-group.ts";
import { withRecordedSources } from "./recorded-sources.ts";
import { variableSourcesOf } from "./variable-sources.ts";

/** The kinds of object that an argument can name. A command that accepts a volume also accepts a group, and either accepts an app. */
export type Accepted = "app" | "group" | "volume" | "job";

/** @param baseFile the nearest Compose file with a default name @throws CommandError */
export async function resolveService(name: string, marathon: string, accepted: Accepted, baseFile?: string): Promise<string> {
  const outline = currentOutline();
  if (!outline.ok) {
    const mayBeService =
      baseFile === undefined ||
      textOrNothing(baseFile)
        .split(/[^\w.-]+/)
        .includes(name);
    if (!mayBeService || (await exactKindOf(name, marathon, accepted))) return name;
    throw new CommandError(
      `${outline.error}\nThe project cannot be read to look up ${name}. Correct it, or use the app's full ID`,
    );
  }
  const project = outline.value;
  if (!project) return name;
  const appId = project.appIds.get(name) ?? `${project.id}/${appSegmentOf(name)}`;
  const [{ parents, copies }, exact] = await Promise.all([
    project.hasExplicitId
      ? { parents: ["/"], copies: [] }
      : parentGroupsOf(project.id, new Set(project.appIds.values()), marathon),
    exactKindOf(name, marathon, accepted),
  ]);
  const appIds = (copies.length > 0 ? copies : parents).map((parent) => posix.join(parent, appId));
  // The recorded files of the project can have more services than the default ones.
  if (!project.appIds.has(name) && !(await isDeployed(appIds, marathon))) return name;
  const ids = accepted === "job" ? appIds.map((id) => jobIdOfApp(id)) : appIds;
  const choices = ids.join(" or ");
  if (exact === "group" && !appIds.some((id) => id.startsWith(`/${name}/`)))
    throw new CommandError(`${name} is both a service of this project and another group. Specify ${choices} or /${name}`);
  if (exact && !(exact === "app or job" && project.selected !== undefined)) {
    writeErr(`Using the top-level ${exact} ${name}. For the service of this project, specify ${choices}\n`);
    return name;
  }
  if (copies.length > 0 || ids.length > 1)
    throw new CommandError(`The team of this project is not certain, so ${name} needs its full ID. Specify ${choices}`);
  return choices;
}

async function isDeployed(appIds: readonly string[], marathon: string): Promise<boolean> {
  const records = await Promise.all(appIds.map((id) => ifAvailable(marathonAt(marathon).projects.get(posix.dirname(id)))));
  return records.some((record) => record?.services.some((id) => appIds.includes(id)));
}

/**
 * Returns the ID of the project that `apply` would deploy with these options.
 * @param projectName may also be an ID, and may end with `*`
 * @throws CommandError
 */
export async function resolveProject({
  projectName,
  marathon,
}: {
  readonly projectName?: string | undefined;
  readonly marathon: string;
}): Promise<string> {
  if (projectName?.includes("/")) return posix.resolve("/", projectName);
  const outline = currentOutline(projectName);
  if (!outline.ok) throw new CommandError(`${outline.error}\nThe project cannot be read. Correct it, or name it by its ID`);
  if (!outline.value) throw new CommandError("This directory has no Compose project. Change to one, or name it with -p");
  const { id, appIds, hasExplicitId, selected } = outline.value;
  const { parents, copies } = hasExplicitId
    ? { parents: ["/"], copies: [] }
    : await parentGroupsOf(id, new Set(appIds.values()), marathon);
  const own = selected?.endsWith("*") ? posix.join(posix.dirname(id), selected.toLowerCase().replaceAll("_", "-")) : id;
  const choices = (copies.length > 0 ? copies : parents).map((parent) => posix.join(parent, own)).join(" or ");
  if (copies.length > 0 || parents.length > 1)
    throw new CommandError(`The team of this project is not certain. Add -p ${choices}`);
  return choices;
}

/** Returns the ID of a service in the project that `-p` names. @throws CommandError */
export async function serviceOfProject(name: string, options: Parameters<typeof resolveProject>[0]): Promise<string> {
  return `${await resolveProject(options)}/${appSegmentOf(name)}`;
}

/** The leading slash of an ID is optional, so a bare name can be a whole ID. */
async function exactKindOf(name: string, marathon: string, accepted: Accepted): Promise<string | undefined> {
  const { groups, jobs, volumes } = marathonAt(marathon);
  const id = `/${name}`;
  if (accepted === "job") return (await ifAvailable(jobs.get(name))) && "job";
  if (await isAppOrJob(name, marathon)) return "app or job";
  if (accepted === "volume" && (await ifAvailable(volumes.list()))?.some((volume) => volume.name === id)) return "volume";
  return accepted !== "app" && (await ifAvailable(groups.get(id)))?.id === id ? "group" : undefined;
}

/** @param record selects the files instead of their default names */
export function currentOutline(projectName?: string, record?: Project): Result<ProjectOutline | undefined> {
  try {
    const sources = { ...variableSourcesOf({}), workingDirectory: process.cwd() };
    const found = findProject(".", { ...sources, searchesParents: true });
    if (!found.ok) return found;
    const [first, ...rest] = found.value.files.map((file) => ({ file, text: textOf(file) }));
    const files = [first ?? { file: "compose.yaml", text: "" }, ...rest] as const;
    const local = { ...sources, files, searchDirectory: ".", projectName };
    const input =
      record?.sources && !found.value.isListed
        ? withRecordedSources(local, first ? "found" : "none", record.id, { ...record.sources, envFiles: [] })
        : local;
    const outline = outlineProject(input);
    // A selected name needs no files.
    return first || record || (outline.ok && outline.value.selected !== undefined) ? outline : ok(undefined);
  } catch (error) {
    if (error instanceof CommandError) return err(error.message);
    throw error;
  }
}
