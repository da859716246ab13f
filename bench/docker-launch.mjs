// Measures the launch of Docker containers on this machine's engine.
//
// `docker x40`: time from posting an app with 40 host-network containers to a new `mesolite up` until Marathon reports all as
// running. Comparison: `docker run -d` with the same image, command and limits, eight at a time.
//
//   node bench/processes.mjs docker [--full]
import { join } from "node:path";
import { containerApp, containerCommand, docker, importImage } from "./docker-engine.mjs";
import { inTurn, sized } from "./measure.mjs";
import { eventually, getJson, noDeployment, withUp } from "./real-cluster.mjs";

const socket = "/var/run/docker.sock";
const image = `mesolite-bench:${process.pid}`;
const count = sized(40, 2);
const parallel = 8;

export async function* dockerLaunches({ directory, rounds }) {
  if (!(await docker(socket, "version").catch(() => false))) {
    console.error(`docker x40: skipped, because no Docker Engine responds at ${socket}`);
    return;
  }
  const interrupt = new AbortController();
  const onInterrupt = () => interrupt.abort(new Error("interrupted"));
  process.on("SIGINT", onInterrupt);
  try {
    await importImage(socket, image, join(directory, "image"));
    const flags = ["--resources=cpus:50;mem:50000", `--docker_socket=${socket}`];
    const ours = async (round) => {
      const elapsedMs = await withUp(join(directory, `up${round}`), (cluster) => startedAppMs(cluster, interrupt.signal), flags);
      await removeContainers();
      return elapsedMs;
    };
    const floor = () => dockerRunMs(interrupt.signal);
    yield await inTurn({ name: "docker x40", unit: "ms", rounds, mark: 1, markOf: "ratio", ours, floor });
  } finally {
    await removeContainers();
    await docker(socket, "rmi", "--force", image);
    process.off("SIGINT", onInterrupt);
  }
}

async function startedAppMs({ up, marathon }, signal) {
  const watched = [up, { check: () => signal.throwIfAborted() }];
  const app = containerApp(image, count);
  const url = `${marathon}/v2/apps${app.id}`;
  await eventually(() => getJson(`${marathon}/v2/apps`), watched);
  const startedMs = performance.now();
  await getJson(`${marathon}/v2/apps`, app);
  await eventually(async () => (await getJson(url)).app.tasksRunning === count, watched, 120_000, 50);
  const elapsedMs = performance.now() - startedMs;
  await fetch(`${url}?force=true`, { method: "DELETE" });
  await eventually(() => noDeployment(marathon), watched);
  return elapsedMs;
}

async function dockerRunMs(signal) {
  const args = ["run", "-d", "--pull=never", "--network=host", "--memory=32m", "--cpu-shares=10", image, ...containerCommand];
  let remaining = count;
  const startedMs = performance.now();
  const workers = Array.from({ length: parallel }, async () => {
    while (!signal.aborted && remaining-- > 0) await docker(socket, ...args);
  });
  // After a failure, the other commands must finish before their containers are removed.
  await Promise.allSettled(workers);
  const elapsedMs = performance.now() - startedMs;
  await Promise.all(workers);
  signal.throwIfAborted();
  await removeContainers();
  return elapsedMs;
}

async function removeContainers() {
  const ids = await docker(socket, "ps", "--all", "--quiet", `--filter=ancestor=${image}`);
  if (ids !== "") await docker(socket, "rm", "--force", ...ids.split("\n"));
}
