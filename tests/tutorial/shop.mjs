// The programs of web-and-database.docker.test.ts: `db PORT`, `web PORT`, and `load HOST PROXY...`.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** Responds to each connection with the number of orders. The request `add` adds one first. */
function db(port) {
  let orders = 0;
  const server = net.createServer((socket) => {
    socket.on("error", () => {}); // A TCP health check can reset the connection.
    socket.once("data", (request) => socket.end(`${String(request) === "add" ? ++orders : orders}`));
  });
  server.listen(Number(port));
}

async function query(request) {
  const [host, port] = process.env.DATABASE.split(":");
  const socket = net.connect(Number(port), host);
  await once(socket, "connect");
  socket.write(request);
  const orders = await text(socket);
  if (orders === "") throw new Error("the database closed the connection without a response");
  return orders;
}

/** Never retries a query, so that every failure of a name or a virtual IP reaches the client. */
function web(port) {
  const respond = async (request, response) => {
    if (request.url === "/health") return void response.end();
    if (request.url !== "/") return void response.writeHead(404).end();
    try {
      await text(request);
      await sleep(100); // Keeps requests in flight at all times.
      const orders = await query(request.method === "POST" ? "add" : "count");
      response.writeHead(200, { "content-type": "text/html", task: process.env.MESOS_TASK_ID });
      response.end(`<h1>Release ${process.env.RELEASE} has ${orders} orders</h1>\n`);
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  };
  http.createServer((request, response) => void respond(request, response)).listen(Number(port));
}

/** Sends POST requests through each proxy without retries, and prints one line for each. SIGTERM lets the last ones finish. */
function load(host, ...proxies) {
  const stop = new AbortController();
  process.on("SIGTERM", () => stop.abort());
  const client = async (proxy) => {
    while (!stop.signal.aborted) {
      try {
        const request = http.request({ host: proxy, method: "POST", headers: { host } }).end("item=1");
        const [response] = await once(request, "response");
        console.log(response.statusCode, response.headers.task, (await text(response)).trim());
      } catch (error) {
        console.log(String(error));
        await sleep(100);
      }
    }
  };
  for (const proxy of [...proxies, ...proxies]) void client(proxy);
}

const [role, ...args] = process.argv.slice(2);
// The servers have no graceful shutdown. As process 1 of a container, they would ignore SIGTERM without a handler.
if (role !== "load") process.on("SIGTERM", () => process.exit(0));
({ db, web, load })[role](...args);
