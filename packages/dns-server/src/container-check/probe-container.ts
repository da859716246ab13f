/** A process in its own network namespace on a bridge. To the machine's firewall it is a container, but it needs no image. */
import { spawn } from "node:child_process";
import { type AddressLease, formatIpv4, oneLine, parseIpv4 } from "@mesolite/base";
import { runTool, toolEnv } from "@mesolite/host-network";
import type { Protocol } from "@mesolite/host-network/vips";
import { readLines } from "@mesolite/runtime/read-lines";

export interface Bridge {
  readonly device: string;
  readonly address: string;
  readonly prefixLength: number;
  /** The container's addresses, on the bridge of the cluster network. */
  readonly lease?: Pick<AddressLease, "address" | "macAddress">;
}

export interface Destination {
  readonly protocol: Protocol;
  readonly host: string;
  readonly port: number;
}

export interface ProbeContainer {
  readonly address: string;
  readonly subnet: string;
  /** A TCP port on which the container responds. */
  readonly port: number;
  /** Sends a message to each destination, and returns those that did not respond. It can be called once. */
  findSilent(destinations: readonly Destination[], message: Buffer): Promise<readonly Destination[]>;
}

/** The fixed name also keeps two DNS servers on one machine from using the same address. */
const hostDevice = "vethmesolite";
const port = 7;
const responseTimeoutMs = 3_500;
const lifetimeMs = 15_000;

/** Exits when its input closes, and the kernel then removes the namespace. So nothing remains if the DNS server is killed. */
const program = `
const [net, dgram] = [require("net"), require("dgram")];
require("readline").createInterface({ input: process.stdin }).on("close", () => process.exit()).once("line", async (line) => {
  const { setup, destinations, hex } = JSON.parse(line);
  require("child_process").execFileSync("ip", ["-batch", "-"], { input: setup });
  net.createServer((socket) => socket.on("error", () => {}).end("ok")).listen(${port}, "0.0.0.0");
  const message = Buffer.from(hex, "hex");
  const responds = ({ protocol, host, port }) => new Promise((resolve) => {
    const send = () => protocol === "tcp"
      ? net.connect(port, host).on("error", () => {}).on("data", () => resolve(true)).write(Buffer.from([0, message.length, ...message]))
      : dgram.createSocket("udp4").on("error", () => {}).on("message", () => resolve(true)).send(message, port, host);
    send();
    setInterval(send, 500);
    setTimeout(() => setImmediate(resolve, false), ${responseTimeoutMs});
  });
  console.log(JSON.stringify(await Promise.all(destinations.map(responds))));
});
console.log("started");`;

/** @throws if the container cannot be created */
export async function withProbeContainer<T>(bridge: Bridge, use: (container: ProbeContainer) => Promise<T>): Promise<T> {
  const { address, subnet } = await chooseAddress(bridge);
  // A port with a lower MTU or MAC address would change that of the bridge.
  const mtu = / mtu (\d+)/.exec(await ip(`-o link show ${bridge.device}`))?.[1] ?? "1500";
  const child = spawn("unshare", ["--net", process.execPath, "-e", program], { env: toolEnv, timeout: lifetimeMs });
  let failure = "";
  child.on("error", ({ message }) => (failure = message));
  child.stderr.on("data", (chunk: Buffer) => (failure ||= chunk.toString()));
  child.stdin.on("error", () => {});
  const closed = new Promise((resolve) => void child.on("close", resolve));
  const lines = readLines(child.stdout);
  const readLine = async (): Promise<string> => {
    const line = await lines.next();
    if (!line.done) return line.value;
    await closed;
    throw new Error(oneLine(failure.trim() || "the test process has timed out", 200));
  };
  const setup = `link set eth0 up\naddress add ${address}/${bridge.prefixLength} dev eth0\nroute add default via ${bridge.address}\n`;
  const findSilent: ProbeContainer["findSilent"] = async (destinations, message) => {
    child.stdin.write(`${JSON.stringify({ setup, destinations, hex: message.toString("hex") })}\n`);
    const responses = JSON.parse(await readLine()) as readonly boolean[];
    return destinations.filter((_, index) => !responses[index]);
  };
  let hasDevice = false;
  try {
    await readLine();
    const peer = `peer name eth0 address ${bridge.lease?.macAddress ?? "02:4d:00:00:00:01"} mtu ${mtu} netns ${child.pid}`;
    await ip(`link add ${hostDevice} address fe:ff:ff:ff:ff:fe mtu ${mtu} type veth ${peer}`);
    hasDevice = true;
    await ip(`link set ${hostDevice} master ${bridge.device} up`);
    return await use({ address, subnet, port, findSilent });
  } finally {
    if (hasDevice) await runTool("ip", ["link", "delete", hostDevice]);
    child.kill("SIGKILL");
  }
}

/** Docker assigns the lowest free address, so the highest is free unless the subnet is nearly full. */
async function chooseAddress({
  device,
  address,
  prefixLength,
  lease,
}: Bridge): Promise<Pick<ProbeContainer, "address" | "subnet">> {
  const size = 2 ** (32 - prefixLength);
  const own = parseIpv4(address) ?? 0;
  const first = own - (own % size);
  const subnet = `${formatIpv4(first)}/${prefixLength}`;
  if (lease) return { address: lease.address, subnet };
  const ports = (await ip(`-o link show master ${device}`)).split("\n").length;
  if (ports > size / 2) throw new Error(`${device} has too few free addresses`);
  const last = first + size - 2;
  return { address: formatIpv4(last === own ? last - 1 : last), subnet };
}

async function ip(command: string): Promise<string> {
  const result = await runTool("ip", command.split(" "));
  if (!result.ok) throw new Error(result.error);
  return result.value;
}
