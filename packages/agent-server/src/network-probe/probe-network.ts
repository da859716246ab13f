import type { Socket } from "node:dgram";
import { get, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import {
  type ConnectAttempt,
  type Listener,
  type MachineNetwork,
  type NetworkProbe,
  type NetworkProbeReport,
  parseRange,
  rangeContains,
  type Resolution,
  type SocketAddress,
} from "@mesolite/base";
import { type ContainerSockets, isOnHostNetwork, tcpListeners, udpListeners } from "@mesolite/containers";
import { reachesOverLink } from "@mesolite/service";
import { exchangeDatagram } from "./exchange-datagram.ts";
import { readTaskFile } from "./read-task-file.ts";
import { resolveName } from "./resolve-name.ts";

interface ProbedContainer {
  readonly pid: number;
  readonly sockets: ContainerSockets;
  readonly network: MachineNetwork | undefined;
}

/** Allows for one lost SYN, which is repeated after a second. */
const timeoutMs = 2_000;
/** An ICMP error arrives within a round trip. */
const udpTimeoutMs = 1_000;
const maxListeners = 10;
const dockerResolver = "127.0.0.11";

/** @throws if the container cannot be entered */
export async function probeNetwork(container: ProbedContainer, probe: NetworkProbe): Promise<NetworkProbeReport> {
  const { name, connect = [], listenPort, protocol, access = [] } = probe;
  const attempt = async (to: SocketAddress): Promise<ConnectAttempt> => {
    const isLinkUp = testLink(container.network, to.address);
    const outcome = outcomeOf(await connectError(container, protocol, to));
    return outcome === "connected" ? { outcome } : { outcome, isLinkUp: await isLinkUp };
  };
  const [resolution, attempts, listeners, denials] = await Promise.all([
    name === undefined ? undefined : resolveIn(container, name),
    Promise.all(connect.map(attempt)),
    listenPort === undefined ? undefined : listenersOf(container.pid, listenPort),
    Promise.all(access.map(({ from, to }) => denialOf(container.network?.leaseSocket, from, to))),
  ]);
  return { resolution, attempts, listeners, denials: denials.filter((denial) => denial !== undefined) };
}

/** Resolves to undefined unless the address is on another machine. */
async function testLink(network: MachineNetwork | undefined, address: string): Promise<boolean | undefined> {
  const other = network?.machines.find(({ subnet }) => rangeContains(parseRange(subnet)!, address));
  return network && other && other.subnet !== network.subnet ? reachesOverLink(network, other, timeoutMs) : undefined;
}

async function openUdp({ sockets, pid }: ProbedContainer): Promise<Socket> {
  const opened = await sockets.openUdp(pid);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

async function resolveIn(container: ProbedContainer, name: string): Promise<Resolution> {
  const root = `/proc/${container.pid}/root`;
  return resolveName(name, {
    hosts: await readTaskFile(root, "/etc/hosts"),
    resolvConf: await readTaskFile(root, "/etc/resolv.conf"),
    send: async (address, query, limitMs) => {
      const response = await exchangeDatagram(await openUdp(container), { address, port: 53 }, query, limitMs);
      return response.ok ? response.value : undefined;
    },
  });
}

async function connectError(container: ProbedContainer, protocol: "tcp" | "udp", to: SocketAddress): Promise<string | undefined> {
  if (protocol === "udp") {
    const response = await exchangeDatagram(await openUdp(container), to, "", udpTimeoutMs);
    return response.ok ? undefined : response.error;
  }
  const opened = await container.sockets.connect(container.pid, { host: to.address, port: to.port, timeoutMs });
  if (opened.ok) return void opened.value.destroy();
  if (opened.error.code === "cannotEnter") throw new Error(opened.error.message);
  return opened.error.code;
}

function outcomeOf(code: string | undefined): ConnectAttempt["outcome"] {
  if (code === undefined) return "connected";
  return code === "ECONNREFUSED" ? "refused" : code === "ETIMEDOUT" ? "silent" : "unreachable";
}

async function listenersOf(pid: number, wanted: number): Promise<readonly Listener[]> {
  const all = [
    ...(await tcpListeners(pid)).map(({ address, port }): Listener => ({ address, port, protocol: "tcp" })),
    ...(await udpListeners(pid)).map(({ address, port }): Listener => ({ address, port, protocol: "udp" })),
  ].filter(({ address }) => address !== dockerResolver);
  const distinct = [...new Map(all.map((one) => [`${one.address} ${one.port} ${one.protocol}`, one])).values()];
  // On the host's network, the other sockets belong to the machine and to the tasks of other teams.
  const others = isOnHostNetwork(pid) ? [] : distinct.filter(({ port }) => port !== wanted);
  return [...distinct.filter(({ port }) => port === wanted), ...others].slice(0, maxListeners);
}

/** Asks the DNS server, which maintains the packet filter. The rules stay in force while it is down, so silence is no denial. */
async function denialOf(
  socketPath: string | undefined,
  from: string,
  to: string,
): Promise<{ to: string; message: string } | undefined> {
  if (socketPath === undefined) return undefined;
  try {
    const options = { socketPath, path: `/access?from=${from}&to=${to}`, agent: false, signal: AbortSignal.timeout(timeoutMs) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => void get(options, resolve).on("error", reject));
    const { isAllowed, message } = (await json(response)) as { readonly isAllowed?: boolean; readonly message: string };
    return isAllowed === false || response.statusCode === 503 ? { to, message } : undefined;
  } catch {
    return undefined;
  }
}
