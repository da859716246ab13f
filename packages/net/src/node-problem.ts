/** Tests the behaviour of the interfaces in `node-internals.ts` that have no fallback, with one request in memory for each use. */
import { createServer, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { closeAfterResponse, isResponseClosed, parseUntilUpgrade, trackConnections, upgradeResponse } from "./node-internals.ts";

/** The tests count turns of the event loop instead of time, so that a busy machine cannot fail them. One turn is usually enough. */
const maxTurns = 50;

interface Connection {
  readonly server: Server;
  readonly socket: Socket;
  /** Returns all that the server has written. */
  readonly output: () => string;
}

/** Returns an error message if this version of Node.js cannot run an HTTP server of a daemon, or the proxy's upgrades. */
export async function nodeProblem(use: "server" | "upgrades"): Promise<string | undefined> {
  let output = "";
  const server = createServer();
  const socket = new Duplex({
    read: () => {},
    write(chunk: Buffer, _encoding, done) {
      output += chunk.toString("latin1");
      done();
    },
  }).on("error", () => {}) as Socket;
  try {
    await (use === "server" ? testServer : testUpgrades)({ server, socket, output: () => output });
    return undefined;
  } catch (error) {
    return `Node.js ${process.versions.node} is not supported, because its HTTP server has changed (${errorMessage(error)}). Use Node.js 26, or a Mesolite package that includes Node.js`;
  } finally {
    socket.destroy();
    server.close();
  }
}

async function testServer({ server, socket, output }: Connection): Promise<void> {
  let received: ServerResponse | undefined;
  trackConnections(server);
  server.on("request", (_request, response) => (received = response)).emit("connection", socket);
  socket.push("GET / HTTP/1.1\r\nHost: test\r\n\r\n");
  const response = await until(() => received, "a request is not received");
  closeAfterResponse(response);
  response.flushHeaders();
  await until(() => /^connection: close/im.test(output()), "keep-alive cannot be disabled");
  server.closeAllConnections();
  await until(() => socket.destroyed, "connections are not tracked");
  await until(() => isResponseClosed(response), "a closed connection is not reported");
}

async function testUpgrades({ server, socket, output }: Connection): Promise<void> {
  const body = "1\r\na\r\n0\r\n\r\n";
  let unparsed: ServerResponse["req"] | undefined;
  server.on("upgrade", (request, upgraded, firstBytes) => {
    upgraded.on("error", () => {});
    if (firstBytes.toString() === body) unparsed = request;
  });
  parseUntilUpgrade(server, socket);
  socket.push(
    `POST / HTTP/1.1\r\nHost: test\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nTransfer-Encoding: chunked\r\n\r\n${body}`,
  );
  const { response, takeSocket } = upgradeResponse(await until(() => unparsed, "the parser does not stop at an upgrade"));
  response.flushHeaders();
  await until(() => output().startsWith("HTTP/1.1 200"), "the response to an upgrade is not sent");
  takeSocket();
  await until(() => !response.socket, "a response does not release its connection");
}

async function until<T>(read: () => T | undefined, failure: string): Promise<T> {
  for (let turn = 0; turn < maxTurns; turn++) {
    const value = read();
    if (value) return value;
    await nextTurn();
  }
  throw new Error(failure);
}
