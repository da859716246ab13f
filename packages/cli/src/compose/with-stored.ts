import { posix } from "node:path";
import { ClientError } from "@mesolite/client";
import { type ComposeInput, outlineProject, type ProjectOutline } from "@mesolite/compose";
import { marathonAt, optional } from "../cluster/request.ts";
import { CommandError, inPlainWords } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import { teamGroupOf } from "./in-team-group.ts";
import { readBeforeGroupIsKnown, readGroup } from "./project-reads.ts";

/**
 * Adds what the cluster knows before a project can be converted: its team's group, and its variables.
 * @param checkFiles throws the errors of the files, which are also worth knowing without a cluster
 * @throws CommandError
 */
export async function withStored(
  file: string,
  input: ComposeInput,
  marathon: string,
  checkFiles: () => void,
): Promise<ComposeInput> {
  const outline = outlineProject(input);
  if (!outline.ok) return input;
  try {
    return { ...input, ...(await lookUp(file, outline.value, input.parentGroup, marathon)) };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    // A variable that seems to be missing may be a stored one.
    if (outline.value.hasErrors) writeErr(`${error.message}\n`);
    checkFiles();
    throw error;
  }
}

async function lookUp(
  file: string,
  outline: ProjectOutline,
  chosen: string | undefined,
  marathon: string,
): Promise<Pick<ComposeInput, "parentGroup" | "stored">> {
  readBeforeGroupIsKnown(outline.id, marathon);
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
  const { variables = [], mayChange } = (await optional(request.catch(unlessDenied))) ?? {};
  if (variables.length > 0 && !mayChange) writeErr(`${file}: only a deployer of the project can read its stored variables\n`);
  return {
    parentGroup: team ?? chosen,
    stored: new Map(variables.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
  };
}
