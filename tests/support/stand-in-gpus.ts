/** Two stand-in GPUs: device nodes in a temporary directory, and a CDI spec that describes them. Requires root. */
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";

export interface StandInGpus {
  /** Contains the spec, and the nodes `nvidia0` and `nvidia1`. */
  readonly directory: string;
  readonly uuids: readonly string[];
  /** A shell command that prints `open:`, followed by the minor number of each GPU that it can open. */
  readonly probe: string;
  /** Writes the spec again with the indexes reversed. */
  renumber(): void;
  remove(): void;
}

export function standInGpus(): StandInGpus {
  const directory = mkdtempSync("/var/tmp/mlt-gpus-"); // /tmp is often mounted with nodev.
  chmodSync(directory, 0o755);
  const uuids = ["GPU-aaaa", "GPU-bbbb"];
  // The nodes have the numbers of /dev/zero and /dev/full, because a cgroup tells devices apart by number.
  for (const [i, minor] of ["5", "7"].entries()) execFileSync("mknod", ["-m", "666", `${directory}/nvidia${i}`, "c", "1", minor]);
  writeFileSync(`${directory}/libcuda.so`, "driver\n");
  const writeSpec = (indexes: readonly number[]): void => {
    const devices = uuids.flatMap((uuid, i) => {
      const containerEdits = { deviceNodes: [{ path: `/dev/nvidia${i}`, hostPath: `${directory}/nvidia${i}` }] };
      return [uuid, String(indexes[i])].map((name) => ({ name, containerEdits }));
    });
    const mounts = [{ hostPath: `${directory}/libcuda.so`, containerPath: "/libcuda.so", options: ["ro", "bind"] }];
    const spec = { cdiVersion: "0.5.0", kind: "nvidia.com/gpu", devices, containerEdits: { mounts } };
    writeFileSync(`${directory}/nvidia.yaml`, JSON.stringify(spec)); // JSON is valid YAML.
  };
  writeSpec([0, 1]);
  return {
    directory,
    uuids,
    probe: `o=; for i in 0 1; do for d in /dev ${directory}; do (: < $d/nvidia$i) 2> /dev/null && o=$o$i; done; done; echo open:$o`,
    renumber: () => writeSpec([1, 0]),
    remove: () => rmSync(directory, { recursive: true }),
  };
}
