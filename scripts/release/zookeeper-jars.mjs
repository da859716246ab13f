// Adds the pinned ZooKeeper to a tree, for the distributions that have none or an old one.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { root } from "../prepare.mjs";

const { version, checksums } = JSON.parse(
  readFileSync(join(root, "packages/member-server/src/zookeeper/pinned-jars.json"), "utf8"),
);

export const zookeeperVersion = version;

export function addZooKeeper(tree) {
  const [directory, cache] = [join(tree, "runtime/zookeeper"), join(homedir(), ".cache/mesolite-jars")];
  const repository = (process.env.MESOLITE_MAVEN_REPOSITORY || "https://repo.maven.apache.org/maven2").replace(/\/+$/, "");
  for (const path of [directory, cache]) mkdirSync(path, { recursive: true });
  for (const [path, sha256] of Object.entries(checksums)) {
    const [jar, cached] = [join(directory, path.split("/").at(-1)), join(cache, sha256)];
    const isValid = () => existsSync(jar) && createHash("sha256").update(readFileSync(jar)).digest("hex") === sha256;
    if (existsSync(cached)) copyFileSync(cached, jar);
    if (isValid()) continue;
    execFileSync("curl", ["-fsSL", "--retry", "3", "--max-time", "300", "-o", jar, `${repository}/${path}`]);
    if (!isValid()) throw new Error(`${path} does not have the SHA-256 checksum ${sha256}, which pinned-jars.json expects`);
    copyFileSync(jar, cached);
  }
  copyFileSync(join(root, "LICENSE"), join(directory, "LICENSE"));
  copyFileSync(join(root, "packaging/zookeeper-notices.txt"), join(directory, "NOTICE"));
}
