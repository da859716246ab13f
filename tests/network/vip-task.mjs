// A task for the tests of virtual IPs. It responds with its task ID over HTTP and UDP, and acts as a client on request:
//   /get?url=URL          returns the response of URL, or the error code
//   /udp?host=H&port=P    sends a datagram from one long-lived socket, and returns the response
//   /hold?host=H&port=P   makes a request on one long-lived connection, which is never reopened
//   /release              closes that connection
//   /resolv.conf
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";

const port = Number(process.argv[2]);
const id = process.env.MESOS_TASK_ID;
const timeout = () => ({ signal: AbortSignal.timeout(3000) });

const udpServer = createSocket("udp4", (_, from) => udpServer.send(id, from.port, from.address)).bind(port);
const udpClient = createSocket("udp4");
let held;

const routes = {
  "/": () => id,
  "/resolv.conf": () => readFileSync("/etc/resolv.conf", "utf8"),
  "/get": async ({ url }) => text((await once(get(url, { agent: false, ...timeout() }), "response"))[0]),
  "/udp": async ({ host, port }) => {
    udpClient.send("?", Number(port), host);
    return String((await once(udpClient, "message", { signal: AbortSignal.timeout(500) }))[0]);
  },
  "/hold": async ({ host, port }) => {
    held ??= connect(Number(port), host).on("error", () => {});
    held.write("GET / HTTP/1.1\r\nHost: held\r\n\r\n");
    return String((await once(held, "data", timeout()))[0]).split("\r\n\r\n")[1];
  },
  "/release": () => {
    held.end();
    held = undefined;
    return "released";
  },
};

async function respond(request, response) {
  const { pathname, searchParams } = new URL(request.url, "http://task");
  try {
    response.end(await routes[pathname](Object.fromEntries(searchParams)));
  } catch (error) {
    response.end(error.code ?? error.message);
  }
}

createServer({ keepAliveTimeout: 0 }, (request, response) => void respond(request, response)).listen(port, "0.0.0.0");
