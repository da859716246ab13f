import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/**
 * Starts the HTTP server that connects mpirun with the tasks. Every path starts with a random token.
 *
 *   GET  files.tar           a task fetches the job's files
 *   POST HOST/command        remote-shell.mjs sends the command of a daemon; the response is the daemon's exit status
 *   GET  HOST/mpi-daemon.sh  a task fetches its script; the response waits for the command
 *
 * @param {string} ip the address to listen on
 * @param {string[]} files relative paths of files and directories
 */
export async function startJobServer(ip, files) {
  const token = randomUUID();
  const routes = new Map([[`GET /${token}/files.tar`, (_request, response) => sendArchive(files, response)]]);
  const server = createServer((request, response) => {
    const route = routes.get(`${request.method} ${request.url}`);
    if (route) route(request, response).catch(() => response.destroy());
    else response.writeHead(404).end();
  });
  await once(server.listen(0, ip), "listening");
  const url = `http://${ip}:${server.address().port}/${token}`;

  /**
   * @param {(command: string) => string} scriptOf
   * @returns the URIs that the host's task must fetch, and a function to call with the task's exit status
   */
  function addHost(host, scriptOf) {
    const [command, status] = [deferred(), deferred()];
    routes.set(`POST /${token}/${host}/command`, async (request, response) => {
      command.resolve(await text(request));
      response.end(String(await status.promise));
    });
    routes.set(`GET /${token}/${host}/mpi-daemon.sh`, async (_request, response) =>
      response.end(scriptOf(await command.promise)),
    );
    return { uris: [...(files.length > 0 ? [`${url}/files.tar`] : []), `${url}/${host}/mpi-daemon.sh`], exit: status.resolve };
  }
  return { url, addHost };
}

/** Rejects if tar fails, so that the task does not start with some of its files missing. */
async function sendArchive(files, response) {
  const tar = spawn("tar", ["-chf", "-", "--", ...files], { stdio: ["ignore", "pipe", "inherit"] });
  tar.stdout.pipe(response, { end: false });
  response.on("close", () => tar.kill());
  const [status] = await once(tar, "close");
  if (status !== 0) throw new Error(`tar exited with status ${status}`);
  response.end();
}

function deferred() {
  let resolve;
  const promise = new Promise((settle) => (resolve = settle));
  return { promise, resolve };
}
