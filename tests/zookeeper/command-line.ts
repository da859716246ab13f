// Runs ZooKeeper's command-line client (zkCli) as a reference for our client.
import { spawn } from "node:child_process";
import { shortRunJvmOptions } from "../support/java.ts";

const jars = ["zookeeper", "slf4j-api", "slf4j-nop"].map((name) => `/usr/share/java/${name}.jar`).join(":");

/**
 * Runs the commands in order in one zkCli session.
 * @returns the output without connection messages
 */
export async function zkCli(connectString: string, commands: readonly string[]): Promise<string[]> {
  const main = "org.apache.zookeeper.ZooKeeperMain";
  const args = ["-Xmx128m", ...shortRunJvmOptions, "-cp", jars, main, "-server", connectString];
  // Errors and results keep their order only in a single pipe.
  const child = spawn("sh", ["-c", 'exec java "$@" 2>&1', "sh", ...args], { stdio: ["pipe", "pipe", "ignore"] });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  const ended = new Promise((resolve) => child.once("close", resolve));
  const force = setTimeout(() => child.kill("SIGKILL"), 30_000);
  child.stdin.end(`${commands.join("\n")}\n`);
  await ended;
  clearTimeout(force);
  const chatter = /^(Connecting to|Welcome to|JLine support|WATCHER::|WatchedEvent|$)/;
  return output.split("\n").filter((line) => !chatter.test(line));
}
