import type { DomainInfo, MasterInfo } from "@mesolite/wire";

/**
 * Returns an error if the leader is in a different region. All masters must be in one region, because frameworks treat the agents
 * of that region as local. An Apache Mesos master also exits in this case.
 */
export function leaderRegionError(domain: DomainInfo | undefined, leader: MasterInfo): string | undefined {
  const own = domain?.fault_domain?.region.name;
  const other = leader.domain?.fault_domain?.region.name;
  if (own === undefined || other === undefined || own === other) return undefined;
  return `--domain specifies region ${own}, but the leading master ${leader.pid ?? leader.id} is in region ${other}: all masters of a cluster must be in the same region`;
}
