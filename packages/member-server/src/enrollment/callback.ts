/** Proves that a master can connect to a machine that asks to join. Behind NAT, another host may respond at the same address. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { JoinRequest, Machine } from "@mesolite/api";
import { ClusterError } from "../cluster-error.ts";

const timeoutMs = 8_000;

/** Listens on the ports of the machine's daemons during `work`. A port of a daemon that is about to be adopted is left out. */
export async function withCallback<T>(
  { ip, role, ports }: Pick<Machine, "ip" | "role" | "ports">,
  work: (callback: JoinRequest["callback"]) => Promise<T>,
): Promise<T> {
  const greeting = randomUUID();
  const wanted = [ports.cluster, ports.agent, ...(role === "master" ? [ports.master, ports.marathon] : [])];
  const servers = wanted.map((port) =>
    createServer((socket) => socket.on("error", () => {}).end(greeting, () => socket.destroy())).listen(port, ip),
  );
  await Promise.allSettled(servers.map((server) => once(server, "listening")));
  try {
    return await work({ greeting, ports: wanted.filter((_, i) => servers[i]?.listening) });
  } finally {
    for (const server of servers) server.close();
  }
}

/** @param source the address from which the request came @throws ClusterError */
export async function checkCallback({ ip, ports, callback }: JoinRequest, source: string): Promise<void> {
  const responds = async (port: number): Promise<boolean> => {
    const socket = connect({ host: ip, port }).on("error", () => {});
    const [chunk] = await once(socket, "data", { signal: AbortSignal.timeout(timeoutMs) }).catch(() => []);
    socket.destroy();
    return String(chunk) === callback?.greeting;
  };
  const checked = callback?.ports.filter((port) => Object.values(ports).includes(port)) ?? [];
  const results = await Promise.all(checked.map(responds));
  const closed = checked.filter((_, i) => !results[i]);
  if (closed.length === 0) return;
  const advice =
    source === ip
      ? "Allow the cluster's machines in the firewalls of this machine and of its network"
      : `The request came from ${source}, so the machine may be behind NAT. Connect the machines with a private network or a VPN, and pass that address with --ip`;
  throw new ClusterError(
    "conflict",
    `The master cannot connect to this machine at ${ip}, TCP port ${closed.join(", ")}. ${advice}`,
  );
}
