/** Applies policies and ACLs to the networks of apps, pods and jobs. */
import { appPolicyOf, type FoundPolicy, grantText, isNetworkOf, limitedGroups, listsNetwork } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import { groupOf, hasClusterLabels, type NamedNetwork, namedNetworksOf, usesImage } from "../runspec/app/app-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { isWithin, segmentsOf } from "../runspec/path-id.ts";
import { aclIdOf } from "./permissions.ts";

export interface JoinedNetwork extends NamedNetwork {
  /** If true, the task gets the bare name, which selects a Docker network on an agent that has one of this name. */
  readonly mayBeDocker: boolean;
  readonly isAllowed: boolean;
}

/** Returns the networks that a definition asks for, or none if the cluster has no cluster network. */
export function requestedNetworks(config: MarathonConfig, app: App): readonly JoinedNetwork[] {
  const named = config.network === undefined ? [] : namedNetworksOf(app);
  if (named.length === 0) return [];
  const policy = restrictionOf(config, app)?.policy;
  const [path, home] = [aclIdOf(app.id), `/${policy?.team ?? segmentsOf(groupOf(app))[0] ?? ""}`];
  // With this feature, the agents run Apache Mesos, which can put a process on a CNI network.
  const hasEngine = usesImage(app) || config.enableFeatures.includes("pod_isolation");
  return named.map((network) => {
    const { name, index } = network;
    // Docker would take `default` for its bridge.
    const isPlain = hasEngine && !/[/@]/.test(name) && name !== "default" && !hasClusterLabels(app.networks[index]!);
    const mayBeDocker = isPlain && (!policy || listsNetwork(policy, name));
    // A listed name is always allowed, so it must not lead into a group that the deployer does not own.
    const id = mayBeDocker && policy && (path === home || hasOwnDeployer(config, path)) ? `${path}/${name}` : network.id;
    return {
      ...network,
      id,
      mayBeDocker,
      isAllowed: !policy || mayBeDocker || isNetworkOf(home, id) || listsNetwork(policy, id),
    };
  });
}

/**
 * Returns the networks that a new task joins. It starts without those that its policy no longer allows. If none is left, it gets a
 * network of its own, so that the proxy still reaches it.
 */
export function joinedNetworks(config: MarathonConfig, app: App): readonly JoinedNetwork[] {
  const requested = requestedNetworks(config, app);
  const allowed = requested.filter(({ id, isAllowed }, i) => isAllowed && requested.findIndex((other) => other.id === id) === i);
  if (allowed.length > 0 || !requested[0]) return allowed;
  const isInternal = requested.every((network) => network.isInternal);
  return [{ ...requested[0], id: `${aclIdOf(app.id)}/default`, isInternal, isAllowed: true }];
}

export function isInternal(config: MarathonConfig, app: App): boolean {
  const networks = joinedNetworks(config, app);
  return networks.length > 0 && networks.every((network) => network.isInternal);
}

/** Returns the networks of a stored definition that its policy no longer allows. */
export function withdrawnNetworks(config: MarathonConfig, app: App): readonly { readonly id: string; readonly reason: string }[] {
  return requestedNetworks(config, app).flatMap(({ id, isAllowed }) => {
    const found = isAllowed ? undefined : restrictionOf(config, app);
    return found ? { id, reason: `the network ${id} belongs to another group. ${grantText(found, "networks", id)}` } : [];
  });
}

/** The deployer of `/data/etl` may also use that ID for an app or a job, which is then in the group `/data`. */
export function hasOwnDeployer({ acls }: MarathonConfig, id: string): boolean {
  return acls !== undefined && limitedGroups(acls).includes(id);
}

/** Whether the deployer of a subgroup can change the definition with this ID. */
export function isInLimitedGroup({ acls }: MarathonConfig, id: string): boolean {
  return acls !== undefined && limitedGroups(acls).some((group) => group.includes("/", 1) && isWithin(id, group));
}

function restrictionOf({ acls }: MarathonConfig, { id }: App): FoundPolicy | undefined {
  const found = appPolicyOf(acls, aclIdOf(id));
  return found?.policy.unrestricted ? undefined : found;
}
