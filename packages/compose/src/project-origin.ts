/** Tells Marathon which files, variables and env files each service comes from. It never includes a value. */
import { relative, resolve } from "node:path";
import type { ProjectOrigin, ServiceInput } from "@mesolite/api";
import { composeFileSpellings } from "@mesolite/base";
import { appSegmentOf, type ComposeInput, type Project } from "./load-project.ts";
import { entriesOf, field, itemsOf, optionalField, pairsOf, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { placeOfFile } from "./read-mounts.ts";
import { environmentOf, labelsOf } from "./service-fields.ts";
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
  pre_stop: ["/beforeKill"],
  logging: [parameters],
  annotations: [parameters],
  extra_hosts: [parameters],
};

export function originOf(project: Project, input: ComposeInput, secrets: readonly ProjectSecret[]): FileOrigin {
  const { id, root, directory, namedBy } = project;
  const nameOf = (file: string): string => composeFileSpellings(pathInProject(file, project))[0];
  const files = input.files.map(({ file }) => nameOf(file));
  const services = [...project.services].map(([name, node]) => {
    // An included service leaves with its `include`.
    const file = files.find((one) => one === nameOf(node.file)) ?? nameOf(input.files[0].file);
    return [`${id}/${appSegmentOf(name)}`, { file, inputs: inputsOf(node, project) }] as const;
  });
  const fixedVolumes = entriesOf(field(root, "volumes")).flatMap(([, volume]) => optionalField(volume, "name", textOf) ?? []);
  const differing = [...(input.stored ?? [])].flatMap(([name, value]) => (project.variables(name) === value ? [] : name));
  const definedSecrets = secrets.flatMap(({ name, isDefined }) => (isDefined ? name : []));
  return {
    directory,
    profiles: [...project.profiles],
    namedBy,
    files,
    fixedVolumes,
    services: Object.fromEntries(services),
    ...(differing.length > 0 && { differingVariables: differing }),
    ...(definedSecrets.length > 0 && { definedSecrets }),
  };
}

function pathInProject(file: string, { directory, workingDirectory }: Project): string {
  return relative(directory, resolve(workingDirectory, file)).replaceAll("\\", "/");
}

function inputsOf(service: Node, project: Project): ServiceInput[] {
  const inputs = new Map<string, ServiceInput & { fields: string[] }>();
  function add(input: ServiceInput): void {
    const known = inputs.get(input.name) ?? { ...input, fields: [] };
    inputs.set(input.name, known);
    for (const path of input.fields) known.fields.push(path);
  }
  function addVariable(name: string, node: Node, fields: readonly string[]): void {
    const value = (node.scope?.variables ?? project.variables)(name);
    if (value && project.stored?.size && !project.stored.has(name) && !inputs.has(name) && !/^(HOME$|PWD$|COMPOSE_)/.test(name))
      project.problems.warn(
        node,
        `${name} comes from your shell or env file, because it is not among the stored variables of ${project.id}`,
      );
    add({ kind: "variable", name, state: value ? "set" : value === undefined ? "unset" : "empty", fields });
  }
  function addTree(node: Node | undefined, fields: readonly string[]): void {
    if (!node) return;
    project.problems.budget.spend(node, 1, 0);
    for (const name of node.variables ?? []) addVariable(name, node, fields);
    for (const child of node.kind === "map" ? node.entries.values() : node.kind === "list" ? node.items : [])
      addTree(child, fields);
  }

  for (const [key, node] of entriesOf(service)) addTree(node, Object.hasOwn(fieldsOfKeys, key) ? fieldsOfKeys[key]! : []);
  for (const [name, node] of entriesOf(optionalField(service, "environment", pairsOf)))
    if (node.kind === "null") addVariable(name, node, [`/env/${name}`]);
    else addTree(node, [`/env/${name}`]);
  for (const owner of [service, field(service, "deploy")])
    for (const [name, node] of entriesOf(optionalField(owner, "labels", pairsOf)))
      addTree(node, [`/labels/${name}`, parameters, "/expose"]);
  if (field(service, "label_file"))
    labelsOf(service, project, ({ node, names, variables }) => {
      for (const name of variables) addVariable(name, node, [...names.map((label) => `/labels/${label}`), parameters]);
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
  environmentOf(service, project, ({ node, path, names, variables }) => {
    const state = names.length > 0 ? "set" : project.readFile(path) ? "empty" : "unset";
    add({ kind: "file", name: pathInProject(path, project), state, fields: names.map((name) => `/env/${name}`) });
    for (const name of variables) addVariable(name, node, []);
  });
  return [...inputs.values()].map((input) => ({ ...input, fields: [...new Set(input.fields)] }));
}
