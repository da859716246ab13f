import { expectedNetworkRange, parseNetworkRange } from "@mesolite/membership";
import { flag } from "@mesolite/runtime";

/** The `network.*` settings. Their defaults depend on the cluster. */
export const networkFlags = [
  flag("isolation", "bool", "true", "Make each container reachable only from its own networks, health checks and the proxy"),
  flag("range", "string", undefined, "Addresses of the containers. It can be changed only while no container has one", {
    meaning: { expected: expectedNetworkRange, convert: (text: string) => parseNetworkRange(text)?.text },
  }),
] as const;
