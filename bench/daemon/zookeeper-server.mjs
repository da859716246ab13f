// One ZooKeeper server from Debian's `zookeeper` package, on loopback.
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../real-cluster.mjs";

const jars = ["zookeeper", "slf4j-api", "slf4j-nop"].map((name) => `/usr/share/java/${name}.jar`);

export function hasZooKeeper() {
  return existsSync(jars[0]);
}

export async function startZooKeeper({ heapGiB = 1 } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-bench-zookeeper-"));
  const [port] = await freePorts(1);
  mkdirSync(join(directory, "data"));
  const lines = [`dataDir=${directory}/data`, `clientPort=${port}`, "clientPortAddress=127.0.0.1", "tickTime=2000"];
  writeFileSync(join(directory, "zoo.cfg"), [...lines, "admin.enableServer=false", ""].join("\n"));
  const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  const child = spawn("java", [`-Xmx${heapGiB}g`, "-cp", jars.join(":"), main, join(directory, "zoo.cfg")], { stdio: "ignore" });
  const ended = new Promise((resolve) => child.once("exit", resolve));
  const kill = () => child.kill("SIGKILL");
  process.on("exit", kill);
  return {
    port,
    pid: child.pid,
    stop: async () => {
      kill();
      await ended;
      process.off("exit", kill);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
