// Docker helpers for the benchmarks that start containers.
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, realpathSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";

/** The command of every container. It exits on SIGTERM, which `sleep` ignores when it is process 1. */
export const containerCommand = ["/bin/sh", "-c", "trap 'exit 0' TERM; /bin/sleep 1000 & wait"];

/** Runs the docker CLI and returns its trimmed output. */
export async function docker(socket, ...args) {
  return (await promisify(execFile)("docker", ["-H", `unix://${socket}`, ...args], { timeout: 120_000 })).stdout.trim();
}

/** Builds the image `tag` in `directory` from this machine's `sh` and `sleep`, so that no registry is needed. Returns its ID. */
export function importImage(socket, tag, directory, morePrograms = []) {
  mkdirSync(`${directory}/tmp`, { recursive: true });
  for (const program of ["/bin/sh", "/bin/sleep", ...morePrograms]) {
    // `ldd` fails for a statically linked program.
    const libraries = spawnSync("ldd", [program], { encoding: "utf8" }).stdout.match(/\/\S+(?= \(0x)/g) ?? [];
    // The loader needs its cache to find a library outside the default directories.
    for (const file of [program, ...libraries, "/etc/ld.so.cache"]) {
      mkdirSync(dirname(directory + file), { recursive: true });
      copyFileSync(realpathSync(file), directory + file);
    }
  }
  execFileSync("tar", ["-C", directory, "-cf", `${directory}.tar`, "."]);
  return docker(socket, "import", `${directory}.tar`, tag);
}

/** Returns a Marathon app of host-network containers. */
export function containerApp(image, instances) {
  return {
    id: "/containers",
    args: containerCommand,
    cpus: 0.01,
    mem: 32,
    instances,
    portDefinitions: [],
    networks: [{ mode: "host" }],
    container: { type: "DOCKER", docker: { image } },
  };
}
