import { err, ok, type Result } from "@mesolite/base";
import { appSegmentOf, type ComposeInput, loadProject } from "./load-project.ts";
import { field } from "./node-values.ts";
import { problemLine, Problems } from "./problems.ts";

export interface ProjectOutline {
  readonly id: string;
  readonly hasExplicitId: boolean;
  /** Whether a required variable is missing, or the files have another error. */
  readonly hasErrors: boolean;
  /** The apps of all profiles, by the name of the service and by the last segment of the ID. */
  readonly appIds: ReadonlyMap<string, string>;
}

/** Reads only the names of a project. They are also known in a checkout that lacks the services' variables and secrets. */
export function outlineProject(input: ComposeInput): Result<ProjectOutline> {
  const problems = new Problems();
  const project = problems.conclude(() => loadProject({ ...input, profiles: ["*"] }, problems, true));
  const errors = problems.sorted().filter(({ severity }) => severity === "error");
  if (!project || errors.some(({ path }) => /^(name|include|x-mesolite\.id)\b/.test(path)))
    return err(errors.slice(0, 1).map(problemLine).join());
  const { id, root, services } = project;
  const appIds = new Map<string, string>();
  for (const name of services.keys())
    for (const key of [name, appSegmentOf(name)]) appIds.set(key, `${id}/${appSegmentOf(name)}`);
  return ok({ id, appIds, hasErrors: errors.length > 0, hasExplicitId: field(field(root, "x-mesolite"), "id") !== undefined });
}
