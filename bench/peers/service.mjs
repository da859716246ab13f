// The service that every system runs. A system's driver has these functions:
// - `runContainers(version)` creates or updates the service, `batch` containers at a time.
// - `readyContainers(version)` returns the machine of each container that is running and has passed its check, if it has one.
import { docker } from "../docker-engine.mjs";
import { sized } from "../measure.mjs";
import { until } from "./daemon.mjs";

export const image = "peers:1";
export const busybox = "/bin/busybox";
export const instances = sized(40, 3);
export const batch = sized(8, 3);
export const check = { path: "/health", intervalSeconds: 2, timeoutSeconds: 5 };

/** Returns the command of a web server that passes `check`. `port` is a shell expression. */
export function serverCommand(port) {
  return ["/bin/sh", "-c", `trap 'exit 0' TERM; echo ok > /tmp${check.path}; ${busybox} httpd -f -h /tmp -p ${port} & wait`];
}

/** Deploys a version, and returns the milliseconds until all of its containers are ready. */
export async function timeUpdate(driver, sockets, version) {
  const startedMs = performance.now();
  await driver.runContainers(version);
  await until(async () => (await driver.readyContainers(version)).length === instances);
  const elapsedMs = performance.now() - startedMs;
  await confirmRunning(sockets, version);
  return elapsedMs;
}

/** Throws unless the engines confirm the system's report. */
export async function confirmRunning(sockets, version) {
  let found = 0;
  for (const socket of sockets) {
    const ids = await docker(socket, "ps", "--quiet", `--filter=ancestor=${image}`);
    const environments = ids && (await docker(socket, "inspect", "--format={{.Config.Env}}", ...ids.split("\n")));
    found += environments.split("\n").filter((row) => row.includes(`PEERS_VERSION=${version}`)).length;
  }
  if (found !== instances) throw new Error(`${found} of ${instances} containers of version ${version} are running`);
}
