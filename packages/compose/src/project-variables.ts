/** The variables of a project: those of the command, and then those of its env files. */
import { join } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { parseEnvFile } from "./env-file.ts";
import type { EnvLine, Variables } from "./interpolate.ts";
import { type Position, problemLine, Problems } from "./problems.ts";
import { type ReadFile, readText } from "./read-file.ts";

export interface VariableSources {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly readFile: ReadFile;
  /** These files replace `.env`, and each overrides the previous ones. */
  readonly envFiles?: readonly string[] | undefined;
  /** The variables that the cluster stores for the project. They override `.env` and committed files. Marathon objects to another local value. */
  readonly stored?: ReadonlyMap<string, string> | undefined;
  /** Whether a file is in the project's repository, and unchanged. */
  readonly isCommitted?: ((path: string) => boolean) | undefined;
}

/** Every login sets these to describe itself, so their values say nothing about a project that stores its own. */
const sessionVariable = /^(LANG|LANGUAGE|LC_\w+|TZ|TERM|USER|USERNAME|LOGNAME|HOSTNAME|SHELL|PATH|TMPDIR|TEMP|TMP|EDITOR|MAIL)$/;

/** @param directories those whose `.env` is read, in order of precedence @throws InvalidValue */
export function projectVariables(sources: VariableSources, directories: readonly string[], problems: Problems): Variables {
  const { environment, readFile, envFiles = [], stored, isCommitted } = sources;
  let variables: Variables = (name) =>
    Object.hasOwn(environment, name) && !(stored?.has(name) && sessionVariable.test(name)) ? environment[name] : undefined;
  if (envFiles.length > 0 || /^(1|t|true)$/i.test(variables("COMPOSE_DISABLE_ENV_FILE") ?? ""))
    return withEnvFiles(variables, envFiles, { readFile, problems, stored, isCommitted });
  for (const directory of new Set(directories))
    variables = withEnvFiles(variables, [join(directory, ".env")], {
      readFile,
      problems,
      stored,
      isCommitted,
      isRequired: false,
    });
  return variables;
}

interface Reading extends Pick<VariableSources, "stored" | "isCommitted"> {
  readonly readFile: ReadFile;
  readonly problems: Problems;
  /** The place that names the files. */
  readonly position?: Position;
  readonly isRequired?: boolean;
}

/** Adds the variables that `outer` does not set. Their values can also refer to stored ones. @throws InvalidValue */
export function withEnvFiles(outer: Variables, files: readonly string[], reading: Reading): Variables {
  const { readFile, problems, position, isRequired = true, stored, isCommitted } = reading;
  const [values, lines] = [new Map(stored), new Map<string, EnvLine>()];
  for (const file of files) {
    const text = readText(readFile, file, position ?? { file, line: 1, path: "" }, isRequired);
    const overriding = stored?.size && (!isRequired || isCommitted?.(file)) ? stored : undefined;
    parseEnvFile(file, text, (name) => outer(name) ?? overriding?.get(name), problems, false, values, lines);
    for (const [name, value] of overriding ?? []) {
      if (lines.get(name)?.file !== file) continue;
      lines.set(name, { file, uses: new Set(), isOverridden: values.get(name) !== value });
      values.set(name, value);
    }
  }
  return (name, onLine) => {
    const [value, line] = [outer(name, onLine), lines.get(name)];
    if (value !== undefined || !line) return value;
    onLine?.(line);
    return values.get(name);
  };
}

/** Returns the variables of one env file, whose references to other variables may also be to `environment`. */
export function variablesOfFile(
  file: string,
  text: string,
  environment: VariableSources["environment"],
  isRaw: boolean,
): Result<ReadonlyMap<string, string>> {
  const [problems, values] = [new Problems(), new Map<string, string>()];
  const outer: Variables = (name) => values.get(name) ?? (Object.hasOwn(environment, name) ? environment[name] : undefined);
  problems.conclude(() => parseEnvFile(file, text, outer, problems, isRaw, values));
  for (const [index, line] of isRaw ? [] : text.split("\n").entries()) {
    const name = /^([\w.-]+):[\w.:-]+=/.exec(line)?.[1];
    if (name !== undefined && values.has(name))
      return err(`${file}, line ${index + 1}: the name would end at its colon. If the file has "format: raw", add --raw`);
  }
  // A warning means that a value has lost a part, such as the `$word` of a password.
  return problems.sorted().length > 0 ? err(problems.sorted().slice(0, 20).map(problemLine).join("\n")) : ok(values);
}
