/** The stored form of the cluster network. */
import { type Infer, linkRequestSchema } from "@mesolite/api";
import { array, boolean, integer, object, string } from "@mesolite/api/schema";

const cidr = string(undefined, { pattern: /^(\d{1,3}\.){3}\d{1,3}\/\d\d?$/ });

/** `slot` is the position of the machine's subnet in the range. It is absent while there is no range, or the range is full. */
export const linkRecordSchema = linkRequestSchema.extend({ slot: integer().min(0).optional() });
export type LinkRecord = Infer<typeof linkRecordSchema>;

export const networkStateSchema = object({
  range: cidr.optional(),
  /** The value of `network.isolation` while it is not set. */
  isolatesByDefault: boolean(),
  isReady: boolean(),
  /** No machine has ever had this slot or a later one. */
  nextSlot: integer().min(0),
  /** The slots of removed machines, from the earliest removal to the latest. */
  freedSlots: array(integer().min(0)),
});
export type NetworkState = Infer<typeof networkStateSchema>;

export const newNetwork: NetworkState = { isolatesByDefault: true, isReady: false, nextSlot: 0, freedSlots: [] };

const peerSchema = linkRequestSchema.extend({ name: string(), ip: string(), port: integer(), subnet: cidr.optional() });
export type LinkPeer = Infer<typeof peerSchema>;

export const networkViewSchema = object({
  revision: integer(),
  range: cidr.optional(),
  isolation: boolean(),
  isReady: boolean(),
  peers: array(peerSchema),
});
export type NetworkView = Infer<typeof networkViewSchema>;
