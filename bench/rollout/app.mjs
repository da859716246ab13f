// The app of the rollout benchmark. It has no signal handler, so SIGTERM ends it immediately, with any requests in progress.
import { createServer } from "node:http";

/** Long enough that requests are always in progress at 200 requests per second. */
const workMs = 50;

/** When the first health check was answered, on the clock that all processes of this machine share. */
let checkedAtMs;

createServer((request, response) => {
  if (request.url === "/health") {
    checkedAtMs ??= Date.now();
    return response.end();
  }
  const receivedAtMs = Date.now();
  const body = JSON.stringify({ port: Number(process.env.PORT0), taskId: process.env.MESOS_TASK_ID, checkedAtMs, receivedAtMs });
  request.resume().on("end", () => setTimeout(() => response.end(body), workMs));
}).listen(process.env.PORT0, "127.0.0.1");
