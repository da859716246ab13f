/** Gives each network of the top-level key `networks` its ID on the cluster network. */
import { posix } from "node:path";
import { networkIdOf, teamNetworkName } from "@mesolite/base";
import { idSegmentOf, type Project } from "./load-project.ts";
import { booleanOf, entriesOf, field, optionalField, refusalText, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";

export interface ProjectNetwork {
  readonly id: string;
  readonly isInternal: boolean;
}

/** Returns the networks by their keys, including `default`. */
export function projectNetworksOf(project: Project): ReadonlyMap<string, ProjectNetwork> {
  const { root, problems } = project;
  const networks = new Map([["default", privateNetwork("default", project)]]);
  for (const [key, node] of problems.attempt(() => entriesOf(field(root, "networks"))) ?? [])
    networks.set(key, problems.attempt(() => declaredNetwork(key, node, project)) ?? privateNetwork(key, project));
  return networks;
}

export function privateNetwork(key: string, { id }: Project): ProjectNetwork {
  return { id: `${id}/${segmentOf(key)}`, isInternal: false };
}

/** Escapes the characters that an ID cannot contain, so that different names stay different networks. */
function segmentOf(name: string): string {
  return name.replace(/^\W|[^\w.-]/g, (character) => `_${character.charCodeAt(0).toString(16)}`) || "_";
}

function declaredNetwork(key: string, node: Node, project: Project): ProjectNetwork {
  const { problems } = project;
  const read = <T>(name: string, convert: (value: Node) => T): T | undefined =>
    problems.attempt(() => optionalField(node, name, convert));
  const keys = ["name", "external", "internal", "driver", "attachable", "ipam", "labels", "enable_ipv4", "enable_ipv6"];
  refuseOtherKeys(node, keys, problems);
  const refuse = (name: string, isUnsupported: (value: Node) => boolean, reason: string): void =>
    read(name, (value) => void (isUnsupported(value) && problems.error(value, refusalText(`not supported; ${reason}`))));
  const isDefault = ([name, value]: readonly [string, Node]): boolean => name === "driver" && textOf(value) === "default";
  refuse("ipam", (ipam) => !entriesOf(ipam).every(isDefault), "the cluster assigns the addresses");
  refuse("driver", (driver) => !["bridge", "overlay"].includes(textOf(driver)), "every network is part of the cluster network");
  refuse("enable_ipv4", (value) => !booleanOf(value), "the cluster network has only IPv4");
  refuse("enable_ipv6", booleanOf, "the cluster network has only IPv4");
  // `external: { name: NAME }` is the syntax of the Compose format 2.
  const externalName = read("external", (value) =>
    value.kind === "map" ? (optionalField(value, "name", textOf) ?? key) : booleanOf(value) ? key : undefined,
  );
  const name = read("name", textOf) || externalName;
  const isInternal = read("internal", booleanOf) ?? false;
  if (name === undefined) return { ...privateNetwork(key, project), isInternal };
  return { id: externalName === undefined ? sharedId(name, project) : externalId(name, node, project), isInternal };
}

/** The prefix of the networks that a project shares by name: its team, or nothing for the other top-level projects. */
function scopeOf({ id, network }: Project): string {
  const [, first = "", second] = id.split("/");
  return second !== undefined || network?.teams?.has(first) ? `/${first}` : "";
}

function sharedId(name: string, project: Project): string {
  if (name.startsWith("/") && networkIdOf(name, "/") !== undefined) return name;
  if (name === teamNetworkName) return `/${project.id.split("/")[1]}/default`;
  // Compose calls the default network of a project PROJECT_default.
  const owner = idSegmentOf(/^(.+)_default$/.exec(name)?.[1] ?? "");
  if (owner === posix.basename(project.id)) return `${project.id}/default`;
  return `${scopeOf(project)}/${owner === "" ? segmentOf(name) : `${owner}/default`}`;
}

/** A name such as `shop_backend` can also be Compose's name for the network `backend` of the project `shop`. */
function externalId(name: string, node: Node, project: Project): string {
  const { network, cluster, problems } = project;
  const id = sharedId(name, project);
  const used = network?.usedByOthers;
  // The caller may not be allowed to see the members of a network that it names by its ID.
  if (!used || id === name || name === teamNetworkName) return id;
  const scope = scopeOf(project);
  const ofProjects = [...name.slice(0, 255).matchAll(/_/g)].flatMap(({ index }) => {
    const owner = idSegmentOf(name.slice(0, index));
    return scope === "" && network.teams?.has(owner) ? [] : `${scope}/${owner}/${name.slice(index + 1)}`;
  });
  const candidates = [id, ...ofProjects];
  const found = candidates.find((one) => used.has(one));
  if (found !== undefined) return found;
  const deployed = [...(cluster?.apps.values() ?? [])].flatMap(({ networks = [] }) => networks.map((one) => one.name));
  const kept = candidates.find((one) => deployed.includes(one)) ?? id;
  problems.warn(node, `no other project is on the network ${kept} yet; ${externalAdvice(name, network.granted)}`);
  return kept;
}

function externalAdvice(name: string, granted: readonly string[] = []): string {
  if (granted.length === 0) return '"mesolite networks" lists the networks';
  const id = granted.find((entry) => posix.basename(entry) === name);
  return id === undefined
    ? `your team may also join ${granted.join(", ")}: set "name" to the full ID of such a network`
    : `to join ${id}, which is shared with your team, set "name: ${id}"`;
}
