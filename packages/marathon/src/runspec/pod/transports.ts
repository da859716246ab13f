import type { Endpoint } from "@mesolite/api";

/** The transport protocols that an endpoint's ports are mapped with. An application protocol such as `http` counts as TCP. */
export function transportsOf({ protocol }: Endpoint): readonly string[] {
  return [...new Set(protocol.map((name) => (name === "udp" || name === "sctp" ? name : "tcp")))];
}
