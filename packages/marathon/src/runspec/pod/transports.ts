import type { Endpoint } from "@mesolite/api";

/** Returns the transport protocols for the port mappings of an endpoint. An application protocol such as `http` counts as TCP. */
export function transportsOf({ protocol }: Endpoint): readonly string[] {
  return [...new Set(protocol.map((name) => (name === "udp" || name === "sctp" ? name : "tcp")))];
}
