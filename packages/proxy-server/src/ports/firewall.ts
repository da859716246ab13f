/** Detects the ports that ufw or iptables blocks for every client. The proxy never changes the administrator's rules. */
import type { ListenPorts } from "@mesolite/api";

export type IsBlocked = (listen: ListenPorts) => boolean;

/** @param listing the output of `iptables -S`. A rule with conditions that are not understood counts as allowing the port. */
export function blockedBy(listing: string): IsBlocked {
  if (!/^-P INPUT DROP$/m.test(listing)) return () => false;
  const isForOthers = /^-A (?:FORWARD|OUTPUT|DOCKER|ufw-(?!\w+-input ))|[^!] -i (?:lo|docker0) |state (?!\S*NEW)|mesolite_/;
  const rules = listing
    .split("\n")
    .filter((line) => / -j (?:ACCEPT|ufw-user-limit-accept)$/.test(line) && !isForOthers.test(line))
    .map((line) => ({
      protocol: /[^!] -p (\S+)/.exec(line)?.[1],
      ranges: (/[^!] --dports? (\S+)/.exec(line)?.[1] ?? "0:65535").split(",").map((range) => range.split(":").map(Number)),
    }));
  return ({ port, lastPort = port, mode }) =>
    !rules.some(
      ({ protocol, ranges }) =>
        (protocol === undefined || protocol === (mode === "udp" ? "udp" : "tcp")) &&
        ranges.some(([first = 0, last = first]) => first <= lastPort && port <= last),
    );
}
