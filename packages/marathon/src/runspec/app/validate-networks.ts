import { serviceDomain } from "@mesolite/api";
import {
  isValidAlias,
  maxAliases,
  maxAliasesLength,
  maxNetworksPerContainer,
  networkIdOf,
  networkLabels,
  oneLine,
} from "@mesolite/base";
import { nested, violation, type Violation } from "../failure.ts";
import { aliasesOf, groupOf, hasClusterLabels, namedNetworksOf } from "./app-networks.ts";
import type { App, Network } from "./app.ts";

export interface NetworkRules {
  readonly enableFeatures: readonly string[];
  readonly hasClusterNetwork?: boolean;
}

export function validateNetworks(app: App, rules: NetworkRules): Violation[] {
  const { hasClusterNetwork = false } = rules;
  if (hasClusterNetwork && app.networks.length > maxNetworksPerContainer)
    return [violation("/networks", `may contain at most ${maxNetworksPerContainer} networks`)];
  const found = hasClusterNetwork ? repeatedNetworks(app) : [];
  const count = (mode: string): number => app.networks.filter((network) => network.mode === mode).length;
  const others = app.networks.length - count("container");
  if (others > 1 || (others === 1 && count("container") > 0)) {
    found.push(violation("/networks", "must contain either one host network, one bridge network, or only container networks"));
  }
  if (!hasClusterNetwork && app.container?.type === "DOCKER" && count("container") > 1) {
    found.push(violation("/networks", "may only specify a single container network when using the Docker container engine"));
  }
  app.networks.forEach((network, i) => {
    if (network.mode === "container" && network.name === undefined) {
      found.push(
        violation(
          `/networks(${i})/name`,
          "a container network needs a name: set this field, or start Marathon with --default_network_name",
        ),
      );
    }
    if (network.mode !== "container" && network.name !== undefined) {
      found.push(violation(`/networks(${i})/name`, "only a container network can have a name"));
    }
    found.push(...nested(`/networks(${i})`, hasClusterNetwork ? onClusterNetwork(app, network) : withoutClusterNetwork(network)));
  });
  return found;
}

function withoutClusterNetwork(network: Network): Violation[] {
  const problem =
    "requires the cluster network, which this cluster does not have. mesolite init sets it up, and so does mesolite up as root";
  if (network.name?.startsWith("/")) return [violation("/name", `a name that starts with "/" ${problem}`)];
  return hasClusterLabels(network)
    ? [violation("/labels", `${networkLabels.aliases} or ${networkLabels.internal} ${problem}`)]
    : [];
}

function onClusterNetwork(app: App, network: Network): Violation[] {
  const { mode, name = "default" } = network;
  if (mode !== "container")
    return hasClusterLabels(network) ? [violation("/labels", "only a container network can be internal or have aliases")] : [];
  if (networkIdOf(name, groupOf(app)) === undefined)
    return [violation("/name", 'must be a name such as "backend", "/shop/backend" or "@team", of at most 512 characters')];
  const problem = labelProblem(network);
  return problem === undefined ? [] : [violation("/labels", problem)];
}

function labelProblem(network: Network): string | undefined {
  const { [networkLabels.internal]: internal = "false", [networkLabels.aliases]: text = "" } = network.labels ?? {};
  if (internal !== "true" && internal !== "false") return `${networkLabels.internal} must be "true" or "false"`;
  const aliases = aliasesOf(network);
  if (aliases.length > maxAliases || text.length > maxAliasesLength)
    return `${networkLabels.aliases} may have at most ${maxAliases} names and ${maxAliasesLength} characters`;
  const invalid = aliases.find((alias) => !isValidAlias(alias));
  if (invalid !== undefined)
    return `${networkLabels.aliases} must list DNS names, separated by commas, but contains ${JSON.stringify(oneLine(invalid, 80))}`;
  const reserved = aliases.find((alias) => `.${alias}`.endsWith(`.${serviceDomain}`));
  return (
    reserved &&
    `${networkLabels.aliases} must not contain ${reserved}, because the names in ${serviceDomain} belong to their services`
  );
}

function repeatedNetworks(app: App): Violation[] {
  return namedNetworksOf(app)
    .filter(({ id }, i, all) => all.findIndex((other) => other.id === id) < i)
    .map(({ index }) => violation(`/networks(${index})/name`, "an earlier entry already names this network"));
}
