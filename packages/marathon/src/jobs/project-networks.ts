import type { JobDefinition as Job } from "@mesolite/api";
import { maxNetworksPerContainer } from "@mesolite/base";
import { hasOwnDeployer } from "../permissions/joined-networks.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { isWithin, parentId } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Returns the value of `JobRun.projectNetworks` for a new run. */
export function projectNetworksOf({ root, config }: MarathonState, { id, run, gang }: Job): readonly string[] | undefined {
  const path = jobPath(id);
  const group = parentId(path);
  const networks = (run.docker ?? run.ucr) && group !== "/" ? projectsOf(root).get(group) : undefined;
  if (!networks) return undefined;
  // The members of a gang find each other by the names of their machines.
  const hasOwnNetwork =
    run.networks.length > 0 || gang === true || run.docker?.parameters?.some(({ key }) => /^net(work)?$/.test(key));
  if (hasOwnNetwork || config.network === undefined || hasOwnDeployer(config, path)) return [];
  return [...networks].sort().slice(0, maxNetworksPerContainer);
}

type Projects = ReadonlyMap<string, ReadonlySet<string>>;

/** Cached because a schedule can start many runs in one step. */
const projects = new WeakMap<Root, Projects>();

/** Returns the networks on which the Compose services are reached, by group. */
function projectsOf(root: Root): Projects {
  const known = projects.get(root);
  if (known) return known;
  const byGroup = new Map<string, Set<string>>();
  for (const { id, compose, networks } of root.apps.values()) {
    if (!compose) continue;
    const group = id.slice(0, id.lastIndexOf("/"));
    const names = byGroup.get(group) ?? new Set();
    const ids = networks.flatMap(({ name }) => (name?.startsWith("/") ? name : []));
    const own = ids.filter((network) => parentId(network) === group);
    // A network with a `name` in the Compose file is outside the group. Those in subgroups implement links and `network_mode: none`.
    for (const network of own.length > 0 ? own : ids.filter((one) => !isWithin(parentId(one), group))) names.add(network);
    byGroup.set(group, names);
  }
  projects.set(root, byGroup);
  return byGroup;
}
