/** Combines the YAML documents of a project to one tree: interpolation, `include`, `extends`, overrides and derived services, in that order. */
import { dirname, join, normalize } from "node:path";
import { withDerivedServices } from "./derived-services.ts";
import { interpolateTree } from "./interpolate.ts";
import { mergeNodes } from "./merge-nodes.ts";
import { field, itemsOf, optionalField, requiredField, textOf, refuseOtherKeys } from "./node-values.ts";
import { type MapNode, type Node, parseDocuments, type Scope } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { withEnvFiles } from "./project-variables.ts";
import { pathOf, type ReadFile, readText } from "./read-file.ts";

/** Real files use two or three levels of `extends` and `include`. The limit also ends a cycle. */
const maxDepth = 20;
const tooDeep = `forms a cycle, or has more than ${maxDepth} levels`;

/** An included file contributes only these keys, so it cannot rename the project. */
const includedKeys = new Set(["services", "jobs", "networks", "volumes", "secrets", "configs", "models"]);

/** @throws InvalidValue */
export function combineDocuments(all: readonly MapNode[], outermost: Scope, readFile: ReadFile, problems: Problems): Node {
  const { budget } = problems;
  const merge = (base: Node, next: Node): Node => mergeNodes(base, next, budget);
  const documentsAt = (node: Node): readonly MapNode[] =>
    parseDocuments(pathOf(node), readText(readFile, pathOf(node), node), budget);
  /** Several files often include the same one. */
  const includes = new Map<string, Node>();

  function combine(documents: readonly MapNode[], scope: Scope, depth: number): Node {
    return documents
      .map((document) => {
        const tree = interpolateTree(document, scope, problems);
        // The including file overrides the included ones, and an earlier included file overrides a later one.
        const parts = itemsOf(field(tree, "include")).map((item) => included(item, scope, depth));
        const merged = [...parts.toReversed(), tree].reduce(merge);
        return withExtends(withExtends(merged, "services", scope), "jobs", scope);
      })
      .reduce(merge);
  }

  function included(item: Node, outer: Scope, depth: number): Node {
    if (depth === maxDepth) throw new InvalidValue(item, tooDeep);
    const options = item.kind === "map" ? item : undefined;
    refuseOtherKeys(options, ["path", "project_directory", "env_file"], problems);
    const paths = options ? itemsOf(field(options, "path")) : [item];
    if (!paths[0]) throw new InvalidValue(item, '"path" is missing');
    for (const path of paths)
      if (/^(\w+:\/\/|git@)/.test(textOf(path)))
        throw new InvalidValue(path, "only local files can be included; download this one into the project");
    const directory = normalize(optionalField(options, "project_directory", pathOf) ?? dirname(pathOf(paths[0])));
    const envFiles = itemsOf(field(options, "env_file")).map((node) => pathOf(node));
    const key = JSON.stringify([paths.map((node) => pathOf(node)), directory, envFiles]);
    const known = includes.get(key);
    if (known) return known;
    const reading = { readFile, problems, position: item, isRequired: envFiles.length > 0 };
    const variables = withEnvFiles(outer.variables, reading.isRequired ? envFiles : [join(directory, ".env")], reading);
    const tree = combine(paths.flatMap(documentsAt), { directory, variables }, depth + 1);
    const entries = new Map(tree.kind === "map" ? [...tree.entries].filter(([name]) => includedKeys.has(name)) : []);
    const part: Node = { ...tree, kind: "map", entries };
    includes.set(key, part);
    return part;
  }

  function spendOnCopy(use: Node, node: Node): void {
    budget.spend(use, node.path.length + (node.kind === "scalar" ? node.text.length : 0));
    const children = node.kind === "map" ? node.entries.values() : node.kind === "list" ? node.items : [];
    for (const child of children) spendOnCopy(use, child);
  }

  function withExtends(root: Node, section: "services" | "jobs", { variables }: Scope): Node {
    const files = new Map<string, Node>();
    function treeAt(node: Node): Node {
      const path = pathOf(node);
      const interpolated = (document: Node): Node => interpolateTree(document, { directory: dirname(path), variables }, problems);
      const tree = files.get(path) ?? documentsAt(node).map(interpolated).reduce(merge);
      files.set(path, tree);
      return tree;
    }
    function extended(service: Node, tree: Node, depth: number): Node {
      const reference = field(service, "extends");
      if (!reference || service.kind !== "map") return service;
      if (depth === maxDepth) throw new InvalidValue(reference, tooDeep);
      const other = reference.kind === "map" ? optionalField(reference, "file", treeAt) : undefined;
      const name = textOf(reference.kind === "map" ? requiredField(reference, "service") : reference);
      const base = field(field(other ?? tree, section), name);
      if (!base) throw new InvalidValue(reference, `${(other ?? reference).file} has no ${section.slice(0, -1)} "${name}"`);
      spendOnCopy(reference, base);
      const own = { ...service, entries: new Map([...service.entries].filter(([key]) => key !== "extends")) };
      const { file, line, path } = service;
      return { ...mergeNodes(extended(base, other ?? tree, depth + 1), own, budget, []), file, line, path };
    }
    const services = field(root, section);
    if (root.kind !== "map" || services?.kind !== "map") return root;
    budget.spend(services, 0, services.entries.size);
    const entries = new Map([...services.entries].map(([key, service]) => [key, extended(service, root, 0)]));
    return { ...root, entries: new Map(root.entries).set(section, { ...services, entries }) };
  }

  return withDerivedServices(combine(all, outermost, 0), problems);
}
