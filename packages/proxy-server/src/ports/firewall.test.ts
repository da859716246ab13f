import { parseListen } from "@mesolite/api";
import { expect, test } from "vitest";
import { blockedBy } from "./firewall.ts";

const ufw = `-P INPUT DROP
-A FORWARD -o docker0 -j ACCEPT
-A ufw-before-input -i lo -j ACCEPT
-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-input -p icmp -m icmp --icmp-type 3 -j ACCEPT
-A ufw-track-output -p tcp -m conntrack --ctstate NEW -j ACCEPT
-A ufw-user-input -p tcp -m multiport --dports 22,80,443 -j ACCEPT
-A ufw-user-input -s 10.0.0.0/24 -p udp -m udp --dport 5000:6000 -j ACCEPT
-A ufw-user-limit-accept -j ACCEPT
`;
const blocked = (listing: string): string[] =>
  ["443", "443/udp", "5500", "5500/udp"].filter((text) => blockedBy(listing)(parseListen(text)!));

test("a port is blocked only if no rule could allow it", () => {
  expect(blocked(ufw)).toEqual(["443/udp", "5500"]);
  expect(blocked(`${ufw}-A ufw-user-input -s 10.1.0.0/16 -j ACCEPT`)).toEqual([]);
  expect(blocked(ufw.replace("DROP", "ACCEPT"))).toEqual([]);
});
