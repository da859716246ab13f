import { once } from "node:events";
import { type AddressInfo, createServer, isIP, type Socket } from "node:net";
import { note } from "../logs/note.ts";
import { CommandError } from "../report.ts";
import { cleanText, print } from "../terminal/print.ts";
import { ForwardTarget, type TargetOptions } from "./forward-target.ts";

export interface PortForwardOptions extends TargetOptions {
  readonly address: string;
}

/** A client that retries in a loop would otherwise fill the terminal with one message. */
const repeatAfterMs = 5_000;

/** Resolves when the ports are open. They keep the process running. @throws CommandError */
export async function portForward(name: string, ports: readonly string[], options: PortForwardOptions): Promise<void> {
  const pairs = ports.map(parsePair);
  const hosts = options.address.split(",");
  const invalid = hosts.find((host) => host !== "localhost" && !isIP(host));
  if (invalid !== undefined) throw new CommandError(`--address: "${invalid}" is neither an IP address nor localhost`);
  const target = await ForwardTarget.open(name, options);
  let last = { message: "", atMs: 0 };
  const forward = (remote: string) => (socket: Socket) =>
    void target
      .forward(
        remote,
        socket.on("error", () => undefined),
      )
      .catch(({ message }: Error) => {
        if (!socket.destroyed) socket.resetAndDestroy();
        if (message === last.message && Date.now() < last.atMs + repeatAfterMs) return;
        last = { message, atMs: Date.now() };
        note(message);
      });
  const lines: string[] = [];
  for (const { local, remote } of pairs) {
    const number = target.portNumber(remote);
    let port = local ?? number;
    for (const given of hosts) {
      const host = given === "localhost" ? "127.0.0.1" : given;
      port = await listen(host, port, forward(remote)).catch((error: Error) => failToListen(error, host, port, remote));
      // The machine may have no IPv6. If another server has the port there, clients of "localhost" would reach that server.
      if (given === "localhost")
        await listen("::1", port, forward(remote)).catch((error: NodeJS.ErrnoException) => {
          if (error.code === "EADDRINUSE" && local !== 0) failToListen(error, "::1", port, remote);
        });
      lines.push(cleanText(`Forwarding ${addressText(host, port)} to ${target.name}:${remote} (${target.instanceText})`));
    }
  }
  if (hosts.some((host) => !/^(localhost$|127\.|::1$)/.test(host)))
    note(`every computer that can reach ${options.address} can use these ports, without logging in`);
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(0));
  await print(`${lines.join("\n")}\n`);
}

function parsePair(text: string): { readonly local: number | undefined; readonly remote: string } {
  if (text.endsWith("/udp")) throw new CommandError(`${text}: only TCP ports can be forwarded`);
  const [, local, remote] = /^(?:(\d*):)?(\w[\w.-]*)(?:\/tcp)?$/.exec(text) ?? [];
  if (remote === undefined || Number(local) > 65_535 || (/^\d+$/.test(remote) && (Number(remote) < 1 || Number(remote) > 65_535)))
    throw new CommandError(`"${text}" is not a valid port. Use [LOCAL:]PORT, where PORT is a name or a number from 1 to 65535`);
  return { local: local === undefined ? undefined : Number(local), remote };
}

async function listen(host: string, port: number, onConnection: (socket: Socket) => void): Promise<number> {
  const options = { allowHalfOpen: true, pauseOnConnect: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 };
  const server = createServer(options, onConnection).listen({ host, port, ipv6Only: host.includes(":") });
  await once(server, "listening");
  server.on("error", ({ message }) => note(message));
  return (server.address() as AddressInfo).port;
}

function failToListen({ code = "", message }: NodeJS.ErrnoException, host: string, port: number, remote: string): never {
  const remedy = `Choose another local port with LOCAL:${remote}, or any free one with :${remote}`;
  const why = {
    EADDRINUSE: `the port is in use. ${remedy}`,
    EACCES: `the port needs root privileges. ${remedy}`,
    EADDRNOTAVAIL: "this machine does not have that address",
  }[code];
  throw new CommandError(`Cannot listen on ${addressText(host, port)}: ${why ?? message}`);
}

function addressText(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}
