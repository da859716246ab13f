import { resolve } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { appSegmentOf, type ComposeInput, loadProject, missingSourceOf, pathOf } from "./load-project.ts";
import { entriesOf, field, itemsOf } from "./node-values.ts";
import { problemLine, Problems } from "./problems.ts";

export interface ProjectOutline {
  readonly id: string;
  readonly hasExplicitId: boolean;
  /** The value of the option or of `COMPOSE_PROJECT_NAME`. */
  readonly selected: string | undefined;
  /** Whether a required variable is missing, or the files have another error. */
  readonly hasErrors: boolean;
  /** Whether the file or the variable of a secret is missing. */
  readonly lacksSecret: boolean;
  /** The apps of all profiles, by the name of the service and by the last segment of the ID. */
  readonly appIds: ReadonlyMap<string, string>;
  /** Whether a file has `format: raw`. One that no `env_file` names stands in for the project's `.env`. */
  readonly isRawEnvFile: (path: string) => boolean;
}

/** Reads only the names of a project. They are also known in a checkout that lacks the services' variables and secrets. */
export function outlineProject(input: ComposeInput): Result<ProjectOutline> {
  const problems = new Problems();
  const project = problems.conclude(() => loadProject({ ...input, profiles: ["*"] }, problems, true));
  const errors = problems.sorted().filter(({ severity }) => severity === "error");
  if (!project || errors.some(({ path }) => /^(name|include|x-mesolite\.id)\b/.test(path)))
    return err(errors.slice(0, 1).map(problemLine).join());
  const { id, hasExplicitId, selected, services, directory, workingDirectory } = project;
  const appIds = new Map<string, string>();
  for (const name of services.keys())
    for (const key of [name, appSegmentOf(name)]) appIds.set(key, `${id}/${appSegmentOf(name)}`);
  const isRaw = new Map<string, boolean>();
  problems.conclude(() => {
    for (const item of [...services.values()].flatMap((service) => itemsOf(field(service, "env_file")))) {
      const options = item.kind === "map" ? item : undefined;
      isRaw.set(resolve(workingDirectory, pathOf(field(options, "path") ?? item)), field(options, "format") !== undefined);
    }
  });
  const isRawEnvFile = (path: string): boolean =>
    isRaw.get(resolve(workingDirectory, path)) ?? isRaw.get(resolve(directory, ".env")) ?? false;
  const lacksSecret = problems.conclude(() =>
    entriesOf(field(project.root, "secrets")).some(([, declaration]) => missingSourceOf(declaration, project)),
  );
  return ok({
    id,
    appIds,
    isRawEnvFile,
    hasErrors: errors.length > 0,
    lacksSecret: lacksSecret === true,
    hasExplicitId,
    selected,
  });
}
