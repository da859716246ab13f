import type { NetworkHost } from "../src/network/network-host.ts";

/** Imitates `ip`, `wg` and wireguard-go. */
export class FakeNetworkHost implements NetworkHost {
  readonly unsupported = undefined;
  readonly commands: string[] = [];
  missingPrograms: readonly string[] = [];
  hasKernelModule = true;
  /** The output of `ip route`. */
  routes = "";
  interfaceMtu = 1_500;
  /** The peers are `ENDPOINT\tSUBNET` by key. */
  device: { mtu: number; readonly peers: Map<string, string> } | undefined;

  get subnets(): (string | undefined)[] {
    return [...(this.device?.peers.values() ?? [])].map((peer) => peer.split("\t")[1]);
  }

  pathOf(program: string): string | undefined {
    return this.missingPrograms.includes(program) ? undefined : program;
  }

  hasDevice(): boolean {
    return this.device !== undefined;
  }

  async run(...words: readonly string[]): Promise<string> {
    const command = words.join(" ");
    this.commands.push(command);
    if (command.startsWith("ip link add") && !this.hasKernelModule) throw new Error("Unknown device type");
    if (/^(ip link add|wireguard|systemd-run)/.test(command)) this.device = { mtu: 1_420, peers: new Map() };
    if (command.includes("route show")) return command.endsWith("/0") ? this.routes : "";
    const { device } = this;
    if (!device) throw new Error("No such device");
    if (command.startsWith("ip link delete")) this.device = undefined;
    if (command.startsWith("ip link set")) device.mtu = Number(words[5]);
    for (const [, key = "", endpoint, subnet] of command.matchAll(/peer (\S+) (?:remove|endpoint (\S+) allowed-ips (\S+))/g))
      if (endpoint === undefined) device.peers.delete(key);
      else device.peers.set(key, `${endpoint}\t${subnet}`);
    if (command.endsWith("dump"))
      return ["(none)", ...[...device.peers].map(([key, peer]) => `${key}\t(none)\t${peer}`)].join("\n");
    return JSON.stringify([
      {},
      { ifname: "x", flags: ["UP"], mtu: command.includes("address") ? this.interfaceMtu : device.mtu },
    ]);
  }
}
