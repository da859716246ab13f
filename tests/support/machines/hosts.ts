// Simulates a network of hosts. Each host is a network namespace with its own address, and a bridge in another namespace connects
// them.
import { execFile, execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { netnsPrefix } from "./netns.ts";

export interface Host {
  readonly ip: string;
  readonly netns: string;
  /** The prefix that runs a command on this host: `[...prefix, program, ...args]`. */
  readonly prefix: readonly string[];
  curl(...args: readonly string[]): Promise<string>;
  /** Disconnects or reconnects the host's network link. */
  setLink(up: boolean): void;
  /**
   * Moves the host behind a router, which takes over its address. It then reaches the others only at `publicAddressOf` theirs, and only
   * on these TCP ports. As on the internet, a packet to any other place, or to a host that is off, gets no response.
   */
  moveBehindNat(ports: readonly number[]): void;
  /** Replaces the namespace with an empty one, as a reboot does. The MAC address stays the same. */
  replace(ip: string): Host;
}

export interface Hosts {
  readonly all: readonly Host[];
  remove(): void;
}

/**
 * Needs root and iproute2. All addresses must be in one /24 network, which exists only inside the namespaces. It may be a part of
 * 127.0.0.0/8 outside 127.0.0.0/16.
 */
export function addHosts(ips: readonly string[]): Hosts {
  const id = randomBytes(3).toString("hex");
  const bridge = `mlt-${id}-net`;
  const added: string[] = [];
  const addNamespace = (name: string): void => {
    ip("netns", "add", name);
    added.push(name);
    ip("-n", name, "link", "set", "lo", "up");
  };
  const remove = (): void => {
    for (const name of added.splice(0).toReversed()) ip("netns", "delete", name);
  };
  try {
    addNamespace(bridge);
    ip("-n", bridge, "link", "add", "br0", "type", "bridge");
    ip("-n", bridge, "link", "set", "br0", "up");
    const addHost = (address: string, index: number): Host => {
      const netns = `mlt-${id}-${index}`;
      addNamespace(netns);
      // Both ends of the veth pair are created inside the namespaces, so they never appear on the host.
      const mac = `02:00:00:00:00:${(index + 1).toString(16)}`;
      ip("-n", netns, "link", "add", "eth0", "address", mac, "type", "veth", "peer", "name", `h${index}`, "netns", bridge);
      ip("-n", bridge, "link", "set", `h${index}`, "master", "br0", "up");
      if (address.startsWith("127.")) routeLoopbackRange(netns);
      ip("-n", netns, "addr", "add", `${address}/24`, "dev", "eth0", "scope", "global");
      ip("-n", netns, "link", "set", "eth0", "up");
      return host(address, netns, {
        setLink: (up) => ip("-n", bridge, "link", "set", `h${index}`, up ? "up" : "down"),
        moveBehindNat: (ports) => {
          const all = Array.from({ length: 254 }, (_, i) => address.replace(/\d+$/, `${i + 1}`));
          const translations = all.map((one) => `${publicAddressOf(one)} : ${one}`);
          const router = `ip addr replace ${address}/24 dev br0; ip link set br0 address ${mac}
            ip link set h${index} nomaster; ip addr add 198.51.100.1/24 dev h${index}; echo 1 > /proc/sys/net/ipv4/ip_forward
            nft 'table ip router {
              chain public { type nat hook prerouting priority dstnat; tcp dport { ${ports.join()} } dnat to ip daddr map { ${translations.join()} }; }
              chain private { type filter hook forward priority filter; ct status dnat accept; iifname h${index} drop; }
              chain silent { type filter hook output priority filter; ip protocol icmp drop; }
              chain source { type nat hook postrouting priority srcnat; ip saddr 198.51.100.7 masquerade; }
            }'`;
          ip("netns", "exec", bridge, "sh", "-ec", router);
          const own = "ip addr flush dev eth0; ip addr add 198.51.100.7/24 dev eth0; ip route replace default via 198.51.100.1";
          ip("netns", "exec", netns, "sh", "-ec", own);
        },
        replace: (next) => {
          ip("-n", bridge, "link", "delete", `h${index}`);
          ip("netns", "delete", ...added.splice(added.indexOf(netns), 1));
          return addHost(next, index);
        },
      });
    };
    return { all: ips.map(addHost), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

export function publicAddressOf(address: string): string {
  return address.replace(/.*\./, "203.0.113.");
}

/** Lets eth0 carry addresses in 127.0.0.0/8. Only 127.0.0.0/16 stays local to the host. */
function routeLoopbackRange(netns: string): void {
  ip("-n", netns, "addr", "del", "127.0.0.1/8", "dev", "lo");
  ip("-n", netns, "addr", "add", "127.0.0.1/16", "dev", "lo");
  ip("netns", "exec", netns, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/eth0/route_localnet");
}

function host(address: string, netns: string, controls: Pick<Host, "setLink" | "moveBehindNat" | "replace">): Host {
  const prefix = netnsPrefix(netns);
  return {
    ip: address,
    netns,
    prefix,
    ...controls,
    curl: async (...args) => {
      const [program = "", ...words] = prefix;
      const { stdout } = await promisify(execFile)(program, [...words, "curl", "-sS", "--max-time", "20", ...args], {
        maxBuffer: 1 << 26,
      });
      return stdout;
    },
  };
}

function ip(...args: readonly string[]): void {
  execFileSync("ip", args, { stdio: ["ignore", "ignore", "pipe"] });
}
