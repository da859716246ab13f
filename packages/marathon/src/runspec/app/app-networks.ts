/** The meaning of a definition's `networks` on the cluster network. */
import { isValidAlias, maxAliases, networkIdOf, networkLabels } from "@mesolite/base";
import { isRunSpecId, parentId } from "../path-id.ts";
import type { App, Network } from "./app.ts";

export interface NamedNetwork {
  readonly id: string;
  /** The name in the definition. */
  readonly name: string;
  /** The position in `networks`. */
  readonly index: number;
  /** The lowercase names of the service, starting with the last segment of its ID. */
  readonly aliases: readonly string[];
  readonly isInternal: boolean;
}

export function namedNetworksOf(app: App): readonly NamedNetwork[] {
  if (app.networks[0]?.mode !== "container") return [];
  const ownName = isRunSpecId(app.id) ? [] : [app.id.slice(app.id.lastIndexOf("/") + 1)];
  return app.networks.flatMap((network, index) => {
    const { name = "default", labels } = network;
    const id = networkIdOf(name, groupOf(app));
    const aliases = [...new Set([...ownName, ...aliasesOf(network).filter(isValidAlias).slice(0, maxAliases)])];
    return id === undefined ? [] : { id, name, index, aliases, isInternal: labels?.[networkLabels.internal] === "true" };
  });
}

/** Returns the group of an app, a pod or the job of a run. */
export function groupOf({ id }: Pick<App, "id">): string {
  return parentId(isRunSpecId(id) ? parentId(id) : id);
}

export function aliasesOf({ labels }: Network): readonly string[] {
  const text = labels?.[networkLabels.aliases];
  return text ? text.split(",", maxAliases + 1).map((alias) => alias.trim().toLowerCase()) : [];
}

/** Whether an entry of `networks` has settings that a Docker network would ignore. */
export function hasClusterLabels({ labels = {} }: Network): boolean {
  return networkLabels.aliases in labels || networkLabels.internal in labels;
}

export function usesImage({ container, pod }: App): boolean {
  return pod ? pod.containers.some(({ image }) => image !== undefined) : container?.docker !== undefined;
}
