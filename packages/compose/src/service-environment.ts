/** Converts the variables and labels of a service, which can also come from files. Each function throws `InvalidValue`. */
import { resolve } from "node:path";
import { parseEnvFile } from "./env-file.ts";
import { pathOf, type Project, readText, variablesAt } from "./load-project.ts";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  optionalField,
  pairsOf,
  requiredField,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import type { EnvLine } from "./interpolate.ts";

export function environmentOf(service: Node, project: Project, onFile?: (file: EnvFileUse) => void): Map<string, string> {
  const { readFile, problems } = project;
  const own = new Map<string, string | undefined>();
  for (const [name, node] of entriesOf(optionalField(service, "environment", pairsOf))) {
    if (name === "") throw new InvalidValue(node, "a variable has no name");
    own.set(name, node.kind === "null" ? variablesAt(node, project)(name) : textOf(node));
  }
  const env = new Map<string, string>();
  for (const item of itemsOf(field(service, "env_file"))) {
    const options = item.kind === "map" ? item : undefined;
    refuseOtherKeys(options, ["path", "required", "format"], problems);
    const path = pathOf(options ? requiredField(options, "path") : item);
    // The stored variables are a part of the project's .env.
    const isOwn = resolve(project.workingDirectory, path) === resolve(project.directory, ".env");
    const stored = isOwn && project.stored?.size ? project.stored : undefined;
    if (isOwn && project.stored?.size === 0 && !options && !readFile(path))
      throw new InvalidValue(item, `${path} does not exist, and ${project.id} has no variables from "mesolite env import"`);
    const isRequired = !stored && optionalField(options, "required", booleanOf);
    const text = readText(readFile, path, item, isRequired);
    const format = field(options, "format");
    const isRaw = format !== undefined;
    if (format && textOf(format) !== "raw")
      throw new InvalidValue(format, 'must be raw; for the usual syntax, leave "format" out');
    const [variables, lines] = [variablesAt(item, project), new Map<string, EnvLine>()];
    parseEnvFile(path, text, (name) => variables(name) ?? own.get(name), problems, isRaw, env, lines);
    onFile?.({ node: item, path, lines, values: env, stored, isMissing: !readFile(path) });
    for (const [name, value] of stored ?? []) env.set(name, value);
  }
  for (const [name, value] of own) {
    if (value === undefined) env.delete(name);
    else env.set(name, value);
  }
  return env;
}

interface EnvFileUse {
  readonly node: Node;
  readonly path: string;
  /** The variables that the file sets. */
  readonly lines: ReadonlyMap<string, EnvLine>;
  /** The values after this file. */
  readonly values: ReadonlyMap<string, string>;
  /** The stored variables that are passed on with it. */
  readonly stored?: Project["stored"];
  readonly isMissing?: boolean;
}

export function labelsOf(service: Node, project: Project, onFile?: (file: EnvFileUse) => void): ReadonlyMap<string, Label> {
  const texts = new Map<string, string>();
  for (const item of itemsOf(field(service, "label_file"))) {
    const text = readText(project.readFile, pathOf(item), item);
    const lines = new Map<string, EnvLine>();
    parseEnvFile(pathOf(item), text, variablesAt(item, project), project.problems, false, texts, lines);
    onFile?.({ node: item, path: pathOf(item), lines, values: texts });
  }
  const position = field(service, "label_file") ?? service;
  const labels = new Map([...texts].map(([name, text]) => [name, { text, position }]));
  const entries = [service, field(service, "deploy")].flatMap((node) => entriesOf(optionalField(node, "labels", pairsOf)));
  for (const [name, node] of entries) labels.set(name, { text: node.kind === "null" ? "" : textOf(node), position: node });
  return labels;
}

export interface Label {
  readonly text: string;
  readonly position: Node;
}
