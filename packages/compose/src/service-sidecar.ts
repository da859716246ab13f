/** Converts `network_mode`, `pid` and `ipc` if they name another service. */
import { appSegmentOf, type Project } from "./load-project.ts";
import { field, optionalField, refusalText, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";

const namespaces = { network_mode: "network", pid: "pid", ipc: "ipc" } as const;

/** Docker rejects these settings for a container that has no network of its own. */
const networkKeys = ["ports", "networks", "hostname", "dns", "extra_hosts", "links", "mac_address"];

export function namesOtherService(node: Node): boolean {
  return /^(service|container):/.test(textOf(node));
}

/** Returns the service that finally owns a namespace, or undefined if the service has its own. @throws InvalidValue */
export function namespaceOwnerOf(service: Node, key: string, project: Project): readonly [string, Node] | undefined {
  const seen = new Set([service]);
  let owner: readonly [string, Node] | undefined;
  for (let node = field(service, key); node && namesOtherService(node); node = field(owner[1], key)) {
    owner = serviceNamedBy(node, project);
    if (seen.has(owner[1])) throw new InvalidValue(node, "these services name each other in a cycle");
    seen.add(owner[1]);
  }
  return owner;
}

function serviceNamedBy(node: Node, { name: projectName, services, root }: Project): readonly [string, Node] {
  const [, kind, name = ""] = /^(\w+):(.*)$/s.exec(textOf(node)) ?? [];
  if (kind === "container") {
    const found = [...services].find(
      ([key, one]) => (optionalField(one, "container_name", textOf) ?? `${projectName}-${key}-1`) === name,
    );
    if (found) return found;
    throw new InvalidValue(node, `no service of this project has the container "${name}"; add it to the project as a service`);
  }
  const found = services.get(name);
  if (found) return [name, found];
  const isDefined = field(field(root, "services"), name) !== undefined;
  throw new InvalidValue(
    node,
    isDefined ? `the profile of "${name}" is not active; add --profile` : `there is no service "${name}"`,
  );
}

/** Returns the app fields of a service that joins another one, or that has a schedule. @throws InvalidValue */
export function sidecarFieldsOf(service: Node, project: Project): object {
  const { problems } = project;
  const schedule = field(field(service, "x-mesolite"), "schedule");
  const shared = Object.entries(namespaces).flatMap(([key, namespace]) => {
    const owner = namespaceOwnerOf(service, key, project);
    return owner ? { namespace, node: field(service, key)!, name: owner[0], mode: optionalField(owner[1], key, textOf) } : [];
  });
  const [first] = shared;
  const count = schedule && { instances: 0 };
  if (!first) return count ?? {};
  for (const { name, node, namespace, mode } of shared) {
    if (name !== first.name)
      throw new InvalidValue(node, `a service can join only one other, and this one joins "${first.name}"`);
    if (mode === "host" && namespace !== "network")
      throw new InvalidValue(node, `"${name}" uses that of its machine; write host`);
  }
  for (const node of first.namespace === "network" ? networkKeys.flatMap((key) => field(service, key) ?? []) : [])
    if (node.kind !== "list" || node.items.length > 0)
      problems.error(node, `cannot be combined with network_mode; move it to the service "${first.name}"`);
  const replicas = field(field(service, "deploy"), "replicas") ?? field(service, "scale");
  if (replicas && Number(textOf(replicas)) > 1)
    problems.error(replicas, refusalText(`one instance runs beside each instance of "${first.name}"`));
  // Two services on the network of their machine only have to run on the same one.
  const share = shared.flatMap(({ namespace, mode }) => (mode === "host" ? [] : namespace));
  return { ...count, onEveryAgent: undefined, sidecar: { of: `${project.id}/${appSegmentOf(first.name)}`, share } };
}
