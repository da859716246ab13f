/** The networks of each service on the cluster network, and its names there. */
import { serviceDomain } from "@mesolite/api";
import { isValidAlias, maxAliases, maxAliasesLength, maxNetworksPerContainer, networkLabels } from "@mesolite/base";
import { appSegmentOf, type Project } from "./load-project.ts";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  optionalField,
  pairsOf,
  refusalText,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { privateNetwork, type ProjectNetwork, projectNetworksOf } from "./project-networks.ts";
import { namespaceOwnerOf } from "./service-sidecar.ts";

/**
 * `bridge` is Docker's bridge with host ports. With `custom`, `x-mesolite` needs a network of the Docker Engine. `shared` is the
 * network of another service.
 */
export type NetworkMode = "cluster" | "none" | "host" | "bridge" | "custom" | "shared";

interface Service {
  readonly name: string;
  readonly node: Node;
  readonly mode: NetworkMode;
}

interface Membership extends ProjectNetwork {
  readonly aliases: readonly string[];
}

/** @throws InvalidValue */
export function networkModeOf(service: Node, project: Project): NetworkMode {
  const { network } = project;
  const owner = namespaceOwnerOf(service, "network_mode", project);
  if (owner) return optionalField(owner[1], "network_mode", textOf) === "host" ? "host" : "shared";
  const node = field(service, "network_mode") ?? service;
  const mode = node === service ? "default" : textOf(node);
  if (!["host", "bridge", "none", "default"].includes(mode))
    throw new InvalidValue(node, "must be host, bridge, none, service:NAME or container:NAME; to join a network, use networks");
  if (mode === "none" && !network) throw new InvalidValue(node, '"none" needs the cluster network');
  if (mode === "host" || mode === "none") return mode;
  return network ? (customNetworkOf(service) ? "custom" : "cluster") : "bridge";
}

function customNetworkOf(service: Node): Node | undefined {
  const extension = field(service, "x-mesolite");
  const parameters = ["container", "docker", "parameters"].reduce<Node | undefined>(field, extension);
  return (
    itemsOf(field(extension, "networks")).find((one) => !optionalField(one, "name", textOf)?.startsWith("/")) ??
    itemsOf(parameters).find((one) => /^(net|network|link|mac-address)$/.test(optionalField(one, "key", textOf) ?? ""))
  );
}

/** Returns the app field `networks` of each service that is on the cluster network, by the name of the service. */
export function serviceNetworksOf(services: readonly Service[], project: Project): ReadonlyMap<string, readonly object[]> {
  const { network, problems } = project;
  const declared = projectNetworksOf(project);
  const joined = new Map<string, Membership[]>();
  for (const service of services) {
    const { name, node, mode } = service;
    if (mode === "shared") continue;
    const listed = field(node, "networks");
    if (listed && mode !== "cluster")
      problems.warn(listed, `ignored, because ${mode === "custom" ? "x-mesolite" : "network_mode"} selects the network`);
    if (mode === "cluster") joined.set(name, membershipsOf(service, declared, project));
    else if (mode === "none")
      joined.set(name, [{ id: `${project.id}/none/${appSegmentOf(name)}`, isInternal: true, aliases: [] }]);
    else if (network?.isolation && services.some((other) => other.mode === "cluster"))
      problems.warn(
        field(node, "network_mode") ?? customNetworkOf(node) ?? node,
        "outside the project's networks, this service can reach only the published ports of the other services",
      );
  }
  for (const service of services) problems.tolerate(() => addLinks(service, joined, project));
  return new Map(
    services.flatMap((service) => {
      const memberships = joined.get(service.name);
      return memberships ? [[service.name, networksField(service, memberships, project)]] : [];
    }),
  );
}

function membershipsOf(service: Service, declared: ReadonlyMap<string, ProjectNetwork>, project: Project): Membership[] {
  const { problems } = project;
  const names = namesOf(service, project);
  const listed = problems.attempt(() => entriesOf(optionalField(service.node, "networks", pairsOf))) ?? [];
  if (listed.length === 0) return [{ ...declared.get("default")!, aliases: names }];
  return listed.map(([key, node]) => {
    const network = declared.get(key) ?? privateNetwork(key, project);
    if (!declared.has(key))
      problems.warn(node, `"${key}" is not declared in the top-level key "networks"; the service joins ${network.id}`);
    return { ...network, aliases: [...names, ...(problems.attempt(() => aliasesOf(node, problems)) ?? [])] };
  });
}

/** The names on all networks of a service. They do not depend on the number of replicas, so that scaling restarts nothing. */
function namesOf({ name, node }: Service, { name: projectName, problems }: Project): string[] {
  const [container = `${projectName}-${name}-1`, host, domain] = ["container_name", "hostname", "domainname"].map((key) =>
    problems.tolerate(() => optionalField(node, key, (value) => (textOf(value) === "" ? undefined : hostNameOf(value)))),
  );
  return [name, container, host, host && domain && `${host}.${domain}`].flatMap((one) =>
    one !== undefined && isHostName(one) ? one.toLowerCase() : [],
  );
}

function aliasesOf(options: Node, problems: Problems): string[] {
  const addressKeys = ["ipv4_address", "ipv6_address", "link_local_ips", "mac_address"];
  // A container has one interface for all its networks, so their priorities decide nothing.
  refuseOtherKeys(options, ["aliases", "priority", "gw_priority", "use_service_name_alias", ...addressKeys], problems);
  const ownName = field(options, "use_service_name_alias");
  if (ownName && !booleanOf(ownName))
    problems.error(ownName, refusalText("not supported; the name of a service resolves on all its networks"));
  for (const address of addressKeys.flatMap((key) => field(options, key) ?? []))
    problems.error(
      address,
      refusalText("not supported; the cluster assigns the addresses, so connect to the service by its name"),
    );
  return itemsOf(field(options, "aliases")).flatMap((item) => problems.attempt(() => hostNameOf(item)) ?? []);
}

function isHostName(name: string): boolean {
  return isValidAlias(name) && !`.${name}`.endsWith(`.${serviceDomain}`);
}

function hostNameOf(node: Node, text = textOf(node)): string {
  const name = text.toLowerCase().replace(/\.$/, "");
  if (!isHostName(name)) throw new InvalidValue(node, `${JSON.stringify(text)} is not a valid DNS name for a service`);
  return name;
}

/**
 * The alias of a link is only for the service that has the link, so it gets a network for those two services. That network is
 * internal, so that it gives neither of them a way out.
 */
function addLinks({ name, node }: Service, joined: ReadonlyMap<string, Membership[]>, { id, services, problems }: Project): void {
  for (const link of itemsOf(field(node, "links"))) {
    const [target = "", alias = target] = textOf(link).split(":");
    if (alias === target || !services.has(target)) continue;
    problems.tolerate(() => {
      const [own, other] = [joined.get(name), joined.get(target)];
      if (!other || !own?.some((one) => other.some((theirs) => theirs.id === one.id)))
        throw new InvalidValue(link, `the alias needs a network that both "${name}" and "${target}" are on`);
      const network = { id: `${id}/links/${appSegmentOf(name)}/${appSegmentOf(target)}`, isInternal: true };
      other.push({ ...network, aliases: [hostNameOf(link, alias)] });
      own.push({ ...network, aliases: [] });
    });
  }
}

function networksField({ name, node }: Service, memberships: readonly Membership[], project: Project): object[] {
  const byId = new Map<string, Membership>();
  for (const one of memberships) byId.set(one.id, { ...one, aliases: [...(byId.get(one.id)?.aliases ?? []), ...one.aliases] });
  const all = [...byId.values()];
  const omitted = all.splice(maxNetworksPerContainer).map(({ id }) => id);
  if (omitted.length > 0)
    project.problems.error(
      field(node, "networks") ?? node,
      `a service can join ${maxNetworksPerContainer} networks; remove ${omitted.join(", ")}`,
    );
  // The order is fixed, so that reordering the file restarts nothing.
  return all
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    .map(({ id, isInternal, aliases }) => {
      const names = [...new Set(aliases)].filter((alias) => alias !== appSegmentOf(name)).toSorted();
      const end = names.slice(0, maxAliases).findLastIndex((_, i) => names.slice(0, i + 1).join().length <= maxAliasesLength) + 1;
      if (end < names.length) project.problems.error(node, `has too many names on ${id}; remove ${names.splice(end).join(", ")}`);
      const labels = {
        ...(names.length > 0 && { [networkLabels.aliases]: names.join() }),
        ...(isInternal && { [networkLabels.internal]: "true" }),
      };
      return { mode: "container", name: id, labels };
    });
}
