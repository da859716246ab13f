// The minimum needed to run a posted task: one process that serves HTTP and starts a supervising shell, which reports when the
// task is running.
//   argv[2]: the port
import { spawn } from "node:child_process";
import { createServer } from "node:http";

let supervisor;
let state = "TASK_STAGING";

const server = createServer((request, response) => {
  if (request.method === "POST" && !supervisor) start();
  response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify({ state }));
});
server.listen(Number(process.argv[2]), "127.0.0.1");

function start() {
  const script = `/bin/sh -c "sleep 1000" & echo running; wait`;
  // Use a separate process group, so that the shell and the task can be killed together.
  supervisor = spawn("/bin/sh", ["-c", script], { stdio: ["ignore", "pipe", "ignore"], detached: true });
  supervisor.stdout.once("data", () => (state = "TASK_RUNNING"));
}

process.on("SIGTERM", () => {
  if (supervisor) process.kill(-supervisor.pid, "SIGKILL");
  process.exit(0);
});
