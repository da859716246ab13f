import { dirname, posix, resolve } from "node:path";
import type { Project } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import { type ComposeInput, outlineProject, type ProjectOutline } from "@mesolite/compose";
import { ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { CommandError, inPlainWords } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { teamGroupOf } from "./in-team-group.ts";
import { otherProjectId, type ProjectOptions } from "./project-options.ts";
import { readBeforeGroupIsKnown, readGroup } from "./project-reads.ts";
import type { ProjectFiles } from "./read-compose.ts";
import { withRecordedSources, withSourcesOfOther } from "./recorded-sources.ts";

/**
 * Adds what the cluster knows before a project can be converted: its team's group, its recorded files, its variables, and
 * the names of the secrets if the checkout lacks one.
 * @param checkFiles throws the errors of the files, which are also worth knowing without a cluster
 * @throws CommandError
 */
export async function withStored(
  input: ComposeInput,
  defaultFiles: ProjectFiles["defaultFiles"],
  { marathon, dataFrom, imagesFrom }: ProjectOptions & { readonly marathon: string },
  checkFiles: () => void,
): Promise<ComposeInput> {
  const outline = outlineProject(input);
  if (!outline.ok) return input;
  try {
    const file = input.files.map((one) => one.file).join(" + ");
    const { id, record, ...known } = await lookUp(file, outline.value, input.parentGroup, marathon);
    const completed = withoutIgnoredFile({ ...input, ...known });
    const from = dataFrom ?? imagesFrom;
    const source =
      !record && defaultFiles && from !== undefined
        ? await ifAvailable(marathonAt(marathon).projects.get(otherProjectId(from, id)))
        : undefined;
    const recorded = source?.sources
      ? withSourcesOfOther(completed, defaultFiles, id, source.id, source.sources)
      : record?.sources && withRecordedSources(completed, defaultFiles, id, record.sources);
    // The recorded files and stored variables can have another name for the project than the one that has selected it.
    const named = recorded ?? completed;
    const again = outlineProject(named);
    if (!again.ok || (again.value.id === id && !again.value.lacksSecret)) return named;
    const secrets = await optional(marathonAt(marathon).secrets.list());
    const storedSecrets = secrets && new Set(secrets.map(({ name }) => name));
    return { ...named, storedSecrets, ...(again.value.id !== id && { projectName: id, parentGroup: undefined }) };
  } catch (error) {
    if (!(error instanceof CommandError) || outline.value.lacksSecret) throw error;
    // A variable that seems to be missing may be a stored one.
    if (outline.value.hasErrors || (defaultFiles === "none" && input.projectName)) writeErr(`${error.message}\n`);
    checkFiles();
    throw error;
  }
}

/** With `--env-file /dev/null`, the stored variables replace the project's `.env` also in `env_file`. */
function withoutIgnoredFile(input: ComposeInput): ComposeInput {
  const { files, projectDirectory = dirname(files[0].file), envFiles, stored, readFile } = input;
  if (!stored?.size || !envFiles?.includes("/dev/null")) return input;
  return { ...input, readFile: (path) => (resolve(path) === resolve(projectDirectory, ".env") ? undefined : readFile(path)) };
}

async function lookUp(
  file: string,
  outline: ProjectOutline,
  chosen: string | undefined,
  marathon: string,
): Promise<Pick<ComposeInput, "parentGroup" | "stored"> & { readonly id: string; readonly record: Project | undefined }> {
  readBeforeGroupIsKnown(marathon);
  const team = outline.hasExplicitId || chosen !== undefined ? undefined : await teamGroupOf(file, outline, marathon);
  const id = posix.join(team ?? "/", outline.id);
  readGroup(id, marathon);
  const request = marathonAt(marathon).projects.variables(id, { values: true });
  // A later request reports a missing permission, with advice.
  const unlessDenied = (error: unknown): Promise<undefined> | undefined => {
    if (!(error instanceof ClientError && error.code === "forbidden" && error.isDeclined)) return Promise.reject(error as Error);
    writeErr(`${file}: no stored variable is used, because ${inPlainWords(error.message)}\n`);
    return undefined;
  };
  const [list, record] = await Promise.all([
    optional(request.catch(unlessDenied)),
    ifAvailable(marathonAt(marathon).projects.get(id)),
  ]);
  const { variables = [], mayChange } = list ?? {};
  if (variables.length > 0 && !mayChange) writeErr(`${file}: only a deployer of the project can read its stored variables\n`);
  return {
    id,
    record,
    parentGroup: team ?? chosen,
    stored: new Map(variables.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
  };
}
