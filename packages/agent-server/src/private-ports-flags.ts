import { flag, oneOf } from "@mesolite/runtime";

export const privatePortsFlags = [
  flag(
    "private_ports",
    "string",
    "none",
    "Mapped ports that only the cluster can reach. unpublished, which mesolite init and join set, selects all that no Compose file publishes on the agent. compose, which mesolite up sets, selects only those of Compose services. Except with none, host ports behind the access rules of a route are private too",
    { meaning: oneOf("none", "compose", "unpublished", "all") },
  ),
  flag(
    "private_ports_clients",
    "list",
    undefined,
    "Further IP addresses or CIDR ranges that can reach private ports, separated by commas",
  ),
  flag(
    "cluster_members_file",
    "path",
    undefined,
    "File with the addresses of the cluster's machines, one on each line, which can reach private ports. It is reloaded when it changes",
  ),
] as const;
