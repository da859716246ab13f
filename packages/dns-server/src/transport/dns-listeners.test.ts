import { once } from "node:events";
import { connect } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { sendTcp, sendUdp } from "../../test/dns-client.ts";
import { poll } from "../../test/test-server.ts";
import { DnsListeners } from "./dns-listeners.ts";
import { defaultTcpLimits } from "./tcp-connections.ts";
import { frame } from "./tcp-frames.ts";

const echo = (message) => message;
const texts = (...words) => words.map((word) => Buffer.from(word));

async function listening(exchange, limits = {}) {
  const listeners = new DnsListeners({ ...defaultTcpLimits, ...limits });
  onTestFinished(() => listeners.close());
  const listener = await listeners.add("127.0.0.1", 0, exchange);
  const open = async (localAddress = "127.0.0.1") => {
    const socket = connect({ port: listener.port, host: "127.0.0.1", localAddress }).on("error", () => {});
    onTestFinished(() => socket.destroy());
    await once(socket, "connect");
    return socket;
  };
  return { listeners, listener, port: listener.port, open };
}

it("responds to pipelined queries as they finish, also after the client has closed its side", async () => {
  let release;
  const { port } = await listening((message) => {
    if (`${message}` === "slow") return new Promise((resolve) => (release = () => resolve(message)));
    if (`${message}` === "last") release();
    return message;
  });
  expect((await sendTcp(port, ...texts("slow", "fast", "last"))).map(String)).toEqual(["fast", "last", "slow"]);
});

it("stops reading from a connection that has too many pending queries", async () => {
  let [pending, most] = [0, 0];
  const slowly = (message) => {
    most = Math.max(most, ++pending);
    return new Promise((resolve) => setImmediate(() => resolve((pending--, message))));
  };
  const { port } = await listening(slowly, { maxPendingQueries: 2 });
  expect(await sendTcp(port, ...texts(..."abcdefgh"))).toHaveLength(8);
  expect(most).toBe(2);
});

it("closes the connection of a client that never completes a query, or never reads", async () => {
  let handled = 0;
  const { listeners, open } = await listening(() => (handled++, Buffer.alloc(60_000)), { idleTimeoutMs: 300 });
  const queries = Buffer.concat(Array.from({ length: 5_000 }, () => frame(Buffer.from("q"))));
  const [trickling, stalled] = [await open(), await open()];
  const timer = setInterval(() => trickling.write("\xff", "latin1"), 20);
  onTestFinished(() => clearInterval(timer));
  stalled.write(queries);
  await poll(() => [handled > 0, listeners.tcpConnections]).toEqual([true, 0]);
  expect(handled).toBeLessThan(1_000);
});

it("makes room for a new connection at the expense of the client that has the most", async () => {
  const { listeners, port, open } = await listening(echo, { maxConnections: 3 });
  const sockets = [await open("127.0.0.2"), await open("127.0.0.3"), await open("127.0.0.3")].map((socket) => socket.resume());
  await poll(() => listeners.tcpConnections).toBe(3);
  expect(await sendTcp(port, ...texts("query"))).toHaveLength(1);
  await poll(() => sockets.map(({ closed }) => closed)).toEqual([false, true, false]);
});

it("keeps a shared listener open until its last user closes it", async () => {
  const { listeners, listener, port } = await listening(echo);
  const second = await listeners.add("127.0.0.1", port, echo);
  await listener.close();
  expect(`${await sendUdp(port, Buffer.from("query"))}`).toBe("query");
  await second.close();
  expect(listeners.has("127.0.0.1", port)).toBe(false);
});
