// Runs `mesolite up` and `mesolite down` with --docker_socket, against a mock Docker Engine that has no containers.
import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const unavailable = "Docker Engine is not available";
const listContainers = "/containers/json";

function newDirectory(): string {
  const scratch = scratchDir("up-socket");
  onTestFinished(scratch.remove);
  return scratch.path;
}

/** Returns the paths of the requests that the engine receives. */
async function startMockEngine(socket: string): Promise<string[]> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? "", "http://engine");
    paths.push(pathname);
    response.end(JSON.stringify(pathname === listContainers ? [] : { Version: "1" }));
  });
  await once(server.listen(socket), "listening");
  onTestFinished(() => void server.close());
  return paths;
}

/** Starts and stops a cluster, and returns its output. */
async function runUp(dir: string, socket: string): Promise<string> {
  const [master, agent, marathon] = await freePorts(3);
  const ports = [`--master-port=${master}`, `--agent-port=${agent}`, `--marathon-port=${marathon}`];
  const up = start("mesolite", ["up", `--dir=${dir}`, ...ports, "--", `--docker_socket=${socket}`]);
  try {
    await up.waitForOutput("Ctrl-C ends it");
    return up.output();
  } finally {
    await up.stop();
  }
}

test.for(["", "unix://"])("up and down detect the engine at --docker_socket=%sPATH", async (scheme) => {
  const directory = newDirectory();
  const paths = await startMockEngine(`${directory}/docker.sock`);
  expect(await runUp(`${directory}/var`, `${scheme}${directory}/docker.sock`)).not.toContain(unavailable);
  expect(paths.splice(0)).toEqual(expect.arrayContaining(["/_ping", listContainers]));
  expect(await runProgram("mesolite", ["down", `--dir=${directory}/var`])).toMatchObject({ status: 0 });
  expect(paths).toEqual(expect.arrayContaining(["/_ping", listContainers]));
});

test("up and down run without Docker if no engine listens at --docker_socket", async () => {
  const directory = newDirectory();
  expect(await runUp(`${directory}/var`, `${directory}/missing.sock`)).toContain(unavailable);
  expect(await runProgram("mesolite", ["down", `--dir=${directory}/var`])).toMatchObject({ status: 0 });
});
