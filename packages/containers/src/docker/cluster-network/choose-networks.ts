/** Decides whether a container joins the cluster network or a Docker network. */
import { type DockerSpec, err, type JoinedNetwork, ok, type Result } from "@mesolite/base";
import { joinedNetwork } from "../../cluster-network/lease-settings.ts";
import { inspect } from "../docker-recovery.ts";
import type { Engine } from "../engine.ts";
import type { ContainerBody } from "../run-options.ts";
import { type EngineNetwork, isClusterNetwork, listNetworks } from "./engine-network.ts";
import { leaseLabel } from "./lease-holders.ts";

const builtInModes = ["host", "bridge", "none"];
const reservedParameters = ["net", "network", "ip", "ip6", "mac-address", "net-alias", "network-alias", "link"];

/**
 * Returns the container's networks on the cluster network, or none if the engine provides its network.
 * @throws EngineError
 */
export async function chooseNetworks(
  engine: Engine,
  { networks = [] }: DockerSpec,
  hasClusterNetwork: boolean,
): Promise<Result<readonly JoinedNetwork[]>> {
  const existing = networks.every(({ name }) => name.startsWith("/")) ? [] : await listNetworks(engine);
  const joined: JoinedNetwork[] = [];
  for (const requested of networks) {
    const { name } = requested;
    if (isEngineName(name, existing) || (name === "default" && !hasClusterNetwork))
      return networks.length === 1 ? ok([]) : err(`the Docker network "${name}" cannot be combined with other networks`);
    const one = joinedNetwork(requested);
    if (!one.ok) return one;
    if (!hasClusterNetwork)
      return err(`cannot join the network "${name}": this agent has no cluster network, and no Docker network of that name`);
    joined.push(one.value);
  }
  return ok(joined);
}

/** The engine accepts any prefix of an ID, but a name such as `db` must not match one by chance. */
function isEngineName(name: string, existing: readonly EngineNetwork[]): boolean {
  if (builtInModes.includes(name) || /^\w+:/.test(name)) return true;
  return existing.some(({ Name, Id }) => Name === name || (name.length >= 12 && Id.startsWith(name)));
}

/** Checks the parameters of a container on the cluster network. */
export function checkParameters({ parameters }: DockerSpec): Result<undefined> {
  const key = parameters.find((one) => reservedParameters.includes(one.key))?.key;
  return key === undefined
    ? ok(undefined)
    : err(`Docker parameter "${key}" cannot be used on the cluster network, which assigns addresses and names`);
}

/** Checks that a container without a lease stays off the cluster network. @throws EngineError */
export async function checkOutsider(engine: Engine, { HostConfig, NetworkingConfig }: ContainerBody): Promise<Result<undefined>> {
  for (const mode of new Set([HostConfig.NetworkMode, ...Object.keys(NetworkingConfig?.EndpointsConfig ?? {})]))
    if (await leadsToClusterNetwork(engine, mode, 2))
      return err(`"${mode}" is part of the cluster network, and cannot be joined directly: name a network such as /shop/backend`);
  return ok(undefined);
}

/** @param hops how many containers to follow. A pod's container has the network of the pod's holder. */
async function leadsToClusterNetwork(engine: Engine, mode: string, hops: number): Promise<boolean> {
  if (mode === "" || builtInModes.includes(mode)) return false;
  const [, other] = /^container:\/?(.+)$/.exec(mode) ?? [];
  if (other !== undefined) {
    const found = hops > 0 ? await inspect(engine, encodeURIComponent(other)) : undefined;
    if (found?.Config.Labels?.[leaseLabel] !== undefined) return true;
    return leadsToClusterNetwork(engine, found?.HostConfig.NetworkMode ?? "", hops - 1);
  }
  const networks = await listNetworks(engine);
  const network = networks.find(({ Name }) => Name === mode) ?? networks.find(({ Id }) => Id.startsWith(mode));
  return network !== undefined && isClusterNetwork(network);
}
