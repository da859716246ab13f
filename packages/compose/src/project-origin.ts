/** Tells Marathon which files, variables and env files each service comes from. It has only digests of values. */
import { relative, resolve } from "node:path";
import type { ProjectOrigin, ServiceInput } from "@mesolite/api";
import { composeFileSpellings } from "@mesolite/base";
import { appSegmentOf, type ComposeInput, type Project, variablesAt } from "./load-project.ts";
import { LocalValues } from "./local-values.ts";
import { entriesOf, field, itemsOf, optionalField, pairsOf, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { placeOfFile } from "./read-mounts.ts";
import { environmentOf, labelsOf } from "./service-environment.ts";
import type { ProjectSecret } from "./service-mounts.ts";

/** The caller identifies the directory, which needs the file system. */
export interface FileOrigin extends Omit<ProjectOrigin, "checkout" | "repository"> {
  readonly directory: string;
  readonly profiles: readonly string[];
}

const parameters = "/container/docker/parameters";

/** The app fields that the text of a key reaches, if that text can be confidential. */
const fieldsOfKeys: Readonly<Record<string, readonly string[]>> = {
  command: ["/args"],
  entrypoint: ["/args", parameters],
  healthcheck: ["/healthChecks", parameters],
  post_start: ["/afterStart"],
  pre_stop: ["/beforeKill"],
  logging: [parameters],
  annotations: [parameters],
  extra_hosts: [parameters],
};

export function originOf(project: Project, input: ComposeInput, secrets: readonly ProjectSecret[]): FileOrigin {
  const { id, root, directory, namedBy } = project;
  const nameOf = (file: string): string => composeFileSpellings(pathInProject(file, project))[0];
  const files = input.files.map(({ file }) => nameOf(file));
  const values = new LocalValues(project, input);
  const services = [...project.services].map(([name, node]) => {
    // An included service leaves with its `include`.
    const file = files.find((one) => one === nameOf(node.file)) ?? nameOf(input.files[0].file);
    return [`${id}/${appSegmentOf(name)}`, { file, inputs: inputsOf(node, project, values) }] as const;
  });
  const fixedVolumes = entriesOf(field(root, "volumes")).flatMap(([, volume]) => optionalField(volume, "name", textOf) ?? []);
  const definedSecrets = secrets.flatMap(({ name, isDefined }) => (isDefined ? name : []));
  return {
    directory,
    profiles: [...project.profiles],
    namedBy,
    files,
    fixedVolumes,
    services: Object.fromEntries(services),
    ...values.toOrigin(secrets),
    ...(definedSecrets.length > 0 && { definedSecrets }),
  };
}

function pathInProject(file: string, { directory, workingDirectory }: Project): string {
  return relative(directory, resolve(workingDirectory, file)).replaceAll("\\", "/");
}

function inputsOf(service: Node, project: Project, local: LocalValues): ServiceInput[] {
  const inputs = new Map<string, ServiceInput & { fields: string[]; copies?: string[] }>();
  function add(input: Omit<ServiceInput, "copies">): void {
    const known = inputs.get(input.name) ?? { ...input, fields: [] };
    inputs.set(input.name, known);
    for (const path of input.fields) known.fields.push(path);
  }
  function addVariable(name: string, node: Node, fields: readonly string[]): void {
    // The loop also visits the variables that the lines of env files refer to.
    const names = new Set([name]);
    for (const one of names) {
      const { value, line } = local.lookUp(one, node);
      project.problems.budget.spend(node, fields.length + (line?.uses.size ?? 0), 0);
      for (const used of line?.uses ?? []) names.add(used);
      if (
        value &&
        !line &&
        project.stored?.size &&
        !project.stored.has(one) &&
        !/^(HOME$|PWD$|COMPOSE_)/.test(one) &&
        !inputs.has(one)
      )
        project.problems.warn(
          node,
          `${one} comes from your shell, because it is not among the stored variables of ${project.id}`,
        );
      if (value !== undefined) local.add(one, value, line?.file);
      add({ kind: "variable", name: one, state: value ? "set" : value === undefined ? "unset" : "empty", fields });
    }
  }
  function addCopy(name: string, path: string): void {
    (inputs.get(name)!.copies ??= []).push(path);
  }
  function addTree(node: Node | undefined, fields: readonly string[]): void {
    if (!node) return;
    project.problems.budget.spend(node, 1, 0);
    for (const name of node.variables ?? []) addVariable(name, node, fields);
    for (const child of node.kind === "map" ? node.entries.values() : node.kind === "list" ? node.items : [])
      addTree(child, fields);
  }

  for (const [key, node] of entriesOf(service)) addTree(node, Object.hasOwn(fieldsOfKeys, key) ? fieldsOfKeys[key]! : []);
  for (const [name, node] of entriesOf(optionalField(service, "environment", pairsOf))) {
    const [path, [source, ...others]] = [`/env/${name}`, node.kind === "null" ? [name] : (node.variables ?? [])];
    if (node.kind === "null") addVariable(name, node, [path]);
    else addTree(node, [path]);
    if (
      source !== undefined &&
      others.length === 0 &&
      (node.kind === "null" || textOf(node) === variablesAt(node, project)(source))
    )
      addCopy(source, path);
  }
  for (const owner of [service, field(service, "deploy")])
    for (const [name, node] of entriesOf(optionalField(owner, "labels", pairsOf)))
      addTree(node, [`/labels/${name}`, parameters, "/expose"]);
  if (field(service, "label_file"))
    labelsOf(service, project, ({ node, lines }) => {
      for (const [label, { uses }] of lines) for (const name of uses) addVariable(name, node, [`/labels/${label}`, parameters]);
    });
  for (const [key, node] of entriesOf(field(service, "x-mesolite"))) addTree(node, [`/${key}`]);
  for (const { source, target } of itemsOf(field(service, "configs")).map((node) => placeOfFile(node, "configs"))) {
    const declaration = field(field(project.root, "configs"), source);
    const variable = field(declaration, "environment");
    if (variable) addVariable(textOf(variable), variable, [`/files${target}`]);
    addTree(field(declaration, "content"), [`/files${target}`]);
  }
  // The options of a volume's driver often contain a password.
  for (const key of ["volumes", "secrets", "configs", "networks"])
    if (field(service, key)) addTree(field(project.root, key), key === "volumes" ? [parameters] : []);
  environmentOf(service, project, ({ node, path, lines, values, stored, isMissing }) => {
    const [file, state] = [pathInProject(path, project), lines.size > 0 ? "set" : isMissing ? "unset" : "empty"] as const;
    add({ kind: "file", name: file, state, fields: [...lines.keys(), ...(stored?.keys() ?? [])].map((name) => `/env/${name}`) });
    for (const [name, { uses }] of lines) {
      local.add(name, values.get(name)!, path, file);
      for (const used of uses) addVariable(used, node, [`/env/${name}`]);
    }
  });
  return [...inputs.values()].map((input) => ({ ...input, fields: [...new Set(input.fields)] }));
}
