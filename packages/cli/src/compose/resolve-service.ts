import { posix } from "node:path";
import { jobIdOfApp } from "@mesolite/api/job-id";
import { err, ok, type Result } from "@mesolite/base";
import { appSegmentOf, findProject, idSegmentOf, outlineProject, type ProjectOutline } from "@mesolite/compose";
import { textOf } from "../apply/definition-files.ts";
import { isAppOrJob } from "../change/find-app.ts";
import { ifAvailable, marathonAt } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { textOrNothing } from "./find-files.ts";
import { parentGroupsOf } from "./in-team-group.ts";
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
  const appId = project?.appIds.get(name);
  if (!project || appId === undefined) return name;
  const [{ parents, copies }, exact] = await Promise.all([
    project.hasExplicitId
      ? { parents: ["/"], copies: [] }
      : parentGroupsOf(project.id, new Set(project.appIds.values()), marathon),
    exactKindOf(name, marathon, accepted),
  ]);
  const appIds = (copies.length > 0 ? copies : parents).map((parent) => posix.join(parent, appId));
  const ids = accepted === "job" ? appIds.map((id) => jobIdOfApp(id)) : appIds;
  const choices = ids.join(" or ");
  if (exact === "group" && !appIds.some((id) => id.startsWith(`/${name}/`)))
    throw new CommandError(`${name} is both a service of this project and another group. Specify ${choices} or /${name}`);
  if (exact) {
    writeErr(`Using the top-level ${exact} ${name}. For the service of this project, specify ${choices}\n`);
    return name;
  }
  if (copies.length > 0 || ids.length > 1)
    throw new CommandError(`The team of this project is not certain, so ${name} needs its full ID. Specify ${choices}`);
  return choices;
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
  const { id = projectName && `/${idSegmentOf(projectName)}`, appIds, hasExplicitId } = outline.value ?? {};
  if (!id || id === "/") throw new CommandError("This directory has no Compose project. Change to one, or name it with -p");
  const { parents, copies } = hasExplicitId
    ? { parents: ["/"], copies: [] }
    : await parentGroupsOf(id, new Set(appIds?.values()), marathon);
  const own = projectName?.endsWith("*") ? posix.join(posix.dirname(id), projectName.toLowerCase().replaceAll("_", "-")) : id;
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

export function currentOutline(projectName?: string): Result<ProjectOutline | undefined> {
  try {
    const sources = { ...variableSourcesOf({}), workingDirectory: process.cwd() };
    const found = findProject(".", { ...sources, searchesParents: true });
    if (!found.ok) return found;
    const [first, ...rest] = found.value.files.map((file) => ({ file, text: textOf(file) }));
    return first ? outlineProject({ ...sources, files: [first, ...rest], searchDirectory: ".", projectName }) : ok(undefined);
  } catch (error) {
    if (error instanceof CommandError) return err(error.message);
    throw error;
  }
}
