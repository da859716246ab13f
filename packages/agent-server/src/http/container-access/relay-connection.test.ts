import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { type HttpRequest, RemoteContainer } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { relayConnection } from "./relay-connection.ts";

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function socketPair(): Promise<readonly [Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true });
  const near = connect({ host: "127.0.0.1", port: await listen(server), allowHalfOpen: true });
  const [far] = (await once(server, "connection")) as [Socket];
  for (const socket of [near, far]) {
    socket.on("error", () => undefined);
    onTestFinished(() => void socket.destroy());
  }
  return [near, far];
}

async function forwarded() {
  const [[client, local], [inside, server]] = [await socketPair(), await socketPair()];
  let relayed: Promise<void> | undefined;
  const agent = createHttpServer(
    (raw, response) => void (relayed = relayConnection({ raw, response } as HttpRequest, inside, 5)),
  );
  expect(await new RemoteContainer(`http://127.0.0.1:${await listen(agent)}`, "c").forward("80", local)).toMatchObject({
    ok: true,
  });
  return { client, server, local, inside, agent, relayed };
}

const readAll = (socket: Socket): Promise<Buffer> => buffer(socket.iterator({ destroyOnReturn: false }));
const data = Buffer.alloc(3_000_001, "abcdefg");

test.each([
  ["client", "server"],
  ["server", "client"],
] as const)("after the %s has closed its half, the %s can still send", async (first, second) => {
  const ends = await forwarded();
  ends[first].end(data);
  expect((await readAll(ends[second])).equals(data)).toBe(true);
  ends[second].end(data);
  expect((await readAll(ends[first])).equals(data)).toBe(true);
  await ends.relayed;
});

test("a lost connection to the agent resets both ends", async () => {
  const { client, server, agent, relayed } = await forwarded();
  agent.closeAllConnections();
  await Promise.all([client, server].map((socket) => expect(readAll(socket)).rejects.toThrow("ECONNRESET")));
  await relayed;
});

test("ends that read nothing pause the senders, and a disconnect is still noticed", async () => {
  const { client, server, local, inside, relayed } = await forwarded();
  for (let i = 0; i < 30; i++) for (const socket of [client, server]) socket.write(data);
  await expect.poll(() => local.isPaused() && inside.isPaused()).toBe(true);
  expect(local.writableLength + inside.writableLength).toBeLessThan(2 ** 20);
  client.destroy();
  await relayed;
  expect(inside.destroyed).toBe(true);
});
