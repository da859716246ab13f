import { realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { daemonUids } from "@mesolite/base/daemons";
import { shellWord } from "@mesolite/base";
import type { Layout } from "../../machine/layout.ts";
import type { ProcessSpec } from "../process-spec.ts";
import { type Confinement, ensureDirectory } from "./confinement.ts";
import { reachableProgram } from "./launcher.ts";

const uid = daemonUids.zookeeper;

/**
 * Root also works in ZooKeeper's directories, so the server must be unable to replace one of them with a link. Root therefore keeps
 * the upper two, and the sticky bit lets the server replace only its own files.
 */
export async function confineZooKeeper(layout: Layout, spec: ProcessSpec): Promise<Confinement> {
  const dir = resolve(layout.workDir("zookeeper"));
  const directories = [dir, join(dir, "data"), join(dir, "data/version-2")] as const;
  await ensureDirectory(directories[0], 0, uid, 0o1770);
  await ensureDirectory(directories[1], 0, uid, 0o750);
  await ensureDirectory(directories[2], uid, uid, 0o700);
  const classpath = spec.args[spec.args.indexOf("-cp") + 1] ?? "";
  const javaHome = dirname(dirname(realpathSync(spec.command)));
  // The operator may have linked the data to another disk.
  const elsewhere = directories.map((path) => realpathSync(path)).filter((path) => !path.startsWith(`${realpathSync(dir)}/`));
  const files = `find -H ${directories.map(shellWord).join(" ")} -maxdepth 1 -type f ! -uid ${uid}`;
  return {
    uid,
    bindsLowPorts: spec.bindsLowPorts === true,
    paths: [dir, ...elsewhere.filter((path) => !elsewhere.includes(dirname(path))), javaHome, ...classpath.split(":")],
    handOver: [`${files} -exec chown -h ${uid}:${uid} {} +`],
    spec: { ...spec, command: reachableProgram(spec.command) },
    trialArgs: ["-Xmx16m", "-XX:-UsePerfData", "-cp", classpath, "org.apache.zookeeper.Version"],
  };
}
