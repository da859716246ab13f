/** The cluster network in the cluster API: its range, and the WireGuard link between the machines. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

export const linkRequestSchema = object(
  {
    key: string("The public WireGuard key, in Base64.", { pattern: /^[A-Za-z\d+/]{42}[AEIMQUYcgkosw048]=$/ }),
    mtu: integer("The largest packet that fits through the machine's interface after encryption.").min(576).max(9_000),
  },
  "A machine's end of the link.",
);
export type LinkRequest = Infer<typeof linkRequestSchema>;

export const linkReportSchema = object(
  {
    state: enumOf(
      ["unsupported", "failed", "waiting", "starting", "up"],
      "`unsupported`: the machine runs without root or on a loopback address. `waiting`: the cluster has no subnet for it yet.",
    ),
    problem: string("The cause of `unsupported` or `failed`.").optional(),
    implementation: enumOf(["kernel", "wireguard-go"], "The WireGuard that the machine uses.").optional(),
    isTested: boolean("Whether the test of the link to the current machines has a result."),
    unreachable: array(string(), "The tested machines that do not respond over the link.").max(100),
  },
  "The state of the cluster network on a machine.",
);
export type LinkReport = Infer<typeof linkReportSchema>;

export const maxUsedRanges = 300;
export const usedRangesSchema = array(
  string().max(18),
  "The private ranges that the machine's routes, addresses, name servers and Docker pools use, in CIDR notation.",
).max(maxUsedRanges);

export const addressUsageSchema = object(
  {
    usedRanges: usedRangesSchema,
    containers: integer("The containers with an address on the cluster network. Absent if the DNS server is down.").optional(),
  },
  "The addresses that are in use on a machine.",
);
export type AddressUsage = Infer<typeof addressUsageSchema>;

export const networkStatusSchema = object(
  {
    range: string("The addresses of all containers. Absent until it has been chosen.").optional(),
    maxMachines: integer("The number of machines that fit into the range.").optional(),
    isolation: boolean("Whether a container is reachable only from its own networks."),
    isReady: boolean("Whether Compose projects use the network. Once true, it stays true."),
    waitsFor: array(string(), "The conditions that are missing for `isReady`."),
  },
  "The cluster network. Absent if no machine supports it.",
);
export type ClusterNetworkStatus = Infer<typeof networkStatusSchema>;
