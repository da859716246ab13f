import { createPrivateKey, createPublicKey, randomBytes } from "node:crypto";
import type { LinkReport, LinkRequest } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { hostAndPort } from "@mesolite/membership";
import type { Identity } from "../machine/identity.ts";
import { readTextIfExists, writeFileAtomically } from "../machine/machine-files.ts";
import { type ConnectedPeer, networkNames } from "./network-files.ts";
import type { NetworkHost } from "./network-host.ts";
import { installAdvice, missingNetworkPackages, missingToolPackages, wireguardGoPath } from "./network-packages.ts";
import { enlargeReceiveBuffer } from "./receive-buffer.ts";

/** The headers that WireGuard adds to a packet, as wg-quick counts them. */
const overheadBytes = 80;
const peersPerCommand = 200;
/** The bytes before a raw X25519 key in the PKCS #8 format. */
const pkcs8Prefix = Buffer.from("302e020100300506032b656e04220420", "hex");

type Machine = Pick<Identity, "layout" | "config">;

interface Device {
  readonly ifname?: string;
  readonly mtu: number;
  readonly flags: readonly string[];
  readonly linkinfo?: { readonly info_kind?: string };
}

/** The WireGuard device of a machine. It outlives the member daemon, so that traffic continues during a restart. */
export class WireGuardDevice {
  implementation: LinkReport["implementation"];
  readonly #machine: Machine;
  readonly #host: NetworkHost;
  readonly #name: string;
  #isTuned = false;

  constructor(machine: Machine, host: NetworkHost) {
    this.#machine = machine;
    this.#host = host;
    this.#name = networkNames(machine.layout).link;
  }

  get exists(): boolean {
    return this.#host.hasDevice(this.#name);
  }

  /**
   * Creates the device if it is missing, and changes only what differs, so that the sessions with the other peers continue.
   * @param knownMtu the previous result, if neither a device nor a peer has changed since
   * @returns the values that the other machines need
   */
  async ensure(peers: readonly ConnectedPeer[], knownMtu?: number): Promise<LinkRequest> {
    const [host, name, { layout, config }] = [this.#host, this.#name, this.#machine];
    if (!this.exists) await this.#create();
    const dump = (await host.run("wg", "show", name, "dump")).trim().split("\n");
    const [[, currentKey, currentPort] = [], ...rows] = dump.map((line) => line.split("\t"));
    // The peers come first, so that no other failure keeps the key of a removed machine valid.
    const changes = peerChanges(rows, peers);
    for (let start = 0; start < changes.length; start += peersPerCommand)
      await host.run("wg", "set", name, ...changes.slice(start, start + peersPerCommand).flat());
    const key = await this.#publicKey();
    if (currentKey !== key) await host.run("wg", "set", name, "private-key", layout.linkKey);
    const mtu = knownMtu ?? (await this.#ownMtu());
    // Containers keep the MTU of their own machine, and learn of a smaller one through ICMP.
    if (knownMtu === undefined) await this.#bringUp(Math.min(mtu, ...peers.map((peer) => peer.mtu)));
    const port = String(config.ports.cluster);
    if (currentPort !== port)
      await host.run("wg", "set", name, "listen-port", port).catch((error: Error) => {
        throw new Error(`Cannot listen on UDP port ${port}: ${error.message}`);
      });
    // A new socket can appear a moment after the device, so the next check repeats this.
    const isNewSocket = currentPort !== port;
    if (this.implementation === "wireguard-go" && (isNewSocket || !this.#isTuned)) await enlargeReceiveBuffer(host, port);
    this.#isTuned = !isNewSocket;
    return { key, mtu };
  }

  /** wireguard-go exits when its device is deleted. */
  async remove(): Promise<void> {
    if (this.#host.unsupported === undefined && this.exists) await this.#host.run("ip", "link", "delete", this.#name);
  }

  async #create(): Promise<void> {
    const [host, name] = [this.#host, this.#name];
    if (missingToolPackages(host).length > 0)
      throw new Error(`Programs are missing. ${installAdvice(host, await missingNetworkPackages(host))}`);
    try {
      await host.run("ip", "link", "add", name, "type", "wireguard");
    } catch (error) {
      const program = wireguardGoPath(host);
      const problem = `The kernel provides no WireGuard (${errorMessage(error)})`;
      if (program === undefined) throw new Error(`${problem}. ${installAdvice(host, ["wireguard-go"])}`, { cause: error });
      // systemd kills the processes of the member daemon's unit when that unit stops.
      const unit = [`--unit=${name}`, "--collect", "--quiet", "--service-type=forking", "--property=OOMScoreAdjust=-900"];
      if (this.#machine.config.supervisor === "systemd") await host.run("systemd-run", ...unit, program, name);
      else await host.run(program, name);
    }
  }

  async #bringUp(mtu: number): Promise<void> {
    const device = await this.#show("-details", "link", "show", "dev", this.#name);
    this.implementation = device?.linkinfo?.info_kind === "wireguard" ? "kernel" : "wireguard-go";
    if (device?.mtu !== mtu || !device.flags.includes("UP"))
      await this.#host.run("ip", "link", "set", this.#name, "mtu", String(mtu), "up");
  }

  async #ownMtu(): Promise<number> {
    const { ip } = this.#machine.config;
    const device = await this.#show("-4", "address", "show", "to", ip);
    if (!device) throw new Error(`No interface has the address ${ip}`);
    // A routed address on the loopback device says nothing about the interface that carries its packets.
    const mtu = device.flags.includes("LOOPBACK") ? 1_500 : device.mtu;
    return Math.max(576, Math.min(9_000, mtu - overheadBytes));
  }

  /** `ip` prints an empty object for each device that does not match. */
  async #show(...args: readonly string[]): Promise<Device | undefined> {
    return (JSON.parse(await this.#host.run("ip", "-json", ...args)) as Device[]).find(({ ifname }) => ifname !== undefined);
  }

  /** Replaces a private key that is missing or damaged. */
  async #publicKey(): Promise<string> {
    const path = this.#machine.layout.linkKey;
    const stored = (await readTextIfExists(path))?.trimEnd() ?? "";
    let secret = Buffer.from(stored, "base64");
    if (secret.length !== 32 || secret.toString("base64") !== stored) {
      secret = randomBytes(32);
      await writeFileAtomically(path, `${secret.toString("base64")}\n`);
    }
    const key = createPrivateKey({ key: Buffer.concat([pkcs8Prefix, secret]), format: "der", type: "pkcs8" });
    return createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-32).toString("base64");
  }
}

/** Returns the arguments of `wg set` for each peer that differs. @param rows the peers in the output of `wg show dump` */
function peerChanges(rows: readonly (readonly string[])[], peers: readonly ConnectedPeer[]): string[][] {
  const current = new Map(rows.map(([key = "", , endpoint, subnets]) => [key, `${endpoint} ${subnets}`]));
  const wanted = new Set(peers.map(({ key }) => key));
  return [
    ...[...current.keys()].filter((key) => !wanted.has(key)).map((key) => ["peer", key, "remove"]),
    ...peers
      .filter(({ key, ip, port, subnet }) => current.get(key) !== `${hostAndPort(ip, port)} ${subnet}`)
      .map(({ key, ip, port, subnet }) => ["peer", key, "endpoint", hostAndPort(ip, port), "allowed-ips", subnet]),
  ];
}
