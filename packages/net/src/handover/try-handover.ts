import { createSocket } from "node:dgram";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { handleOf, listenOnHandle, stopReceiving } from "../node-internals.ts";
import { HandoverChannel } from "./handover-channel.ts";

const timeoutMs = 10_000;

/**
 * Passes a socket from this process to itself, which tests the undocumented interfaces that a handover needs.
 * @param path a temporary Unix socket
 * @throws if that fails
 */
export async function tryHandover(path: string): Promise<void> {
  const [server, original, copy] = [createServer({ pauseOnConnect: true }), createSocket("udp4"), createSocket("udp4")];
  const channels: HandoverChannel[] = [];
  try {
    rmSync(path, { force: true });
    await Promise.all([once(server.listen(path), "listening"), once(original.bind(0, "127.0.0.1"), "listening")]);
    const client = connect(path).pause();
    const [accepted] = await Promise.all([once(server, "connection"), once(client, "connect")]);
    for (const end of [client, accepted[0] as Socket]) channels.push(new HandoverChannel(end, timeoutMs));
    const message = await Promise.race([channels[0]!.exchange("test", handleOf(original)), channels[1]!.receive()]);
    if (!message?.handle) throw new Error(`Node.js ${process.version} cannot pass sockets`);
    listenOnHandle(copy, message.handle, 0);
    stopReceiving(copy);
  } finally {
    for (const one of [...channels, server, original, copy]) one.close();
  }
}
