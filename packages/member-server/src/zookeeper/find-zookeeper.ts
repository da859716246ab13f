import { execFile } from "node:child_process";
import { constants, existsSync } from "node:fs";
import { access, readdir, readFile } from "node:fs/promises";
import { delimiter, join, basename, dirname } from "node:path";
import { promisify } from "node:util";
import { releasedFile } from "@mesolite/service";
import { stablePath } from "../components/stable-path.ts";
import { findPrograms } from "../machine/system-packages.ts";
import { pinnedJars, releaseDirOf, storeJar } from "./pinned-release.ts";

export interface ZooKeeperInstallation {
  /** The absolute path of the `java` program. */
  readonly java: string;
  readonly classpath: readonly string[];
}

const minJavaVersion = 11;
const packagedJarDir = "/usr/share/java";

/**
 * Finds Java and ZooKeeper. A release that is in the machine's directory `dir` comes first, so that installing an
 * older package later does not downgrade the server. Then comes the distribution's, and then the one in Mesolite's package.
 */
export async function findZooKeeper(dir: string): Promise<ZooKeeperInstallation | undefined> {
  const classpath = await findJars(dir);
  const java = classpath && (await findJava());
  return classpath && java ? { java, classpath } : undefined;
}

export async function findJars(
  dir: string,
  jarDir = packagedJarDir,
  bundleDir = join(releasedFile("build.json"), "../../runtime/zookeeper"),
): Promise<string[] | undefined> {
  const [own, bundled] = [pinnedJarsIn(releaseDirOf(dir)), pinnedJarsIn(bundleDir)];
  if (own) return own;
  const libraries = await readdir(dirname(releaseDirOf(dir))).catch(() => []);
  if (bundled && libraries.some((name) => name.startsWith("zookeeper-"))) return bundled;
  // The manifest of the packaged jar lists its dependencies, except for a logging backend and the parts of Netty for TLS.
  const packaged = ["zookeeper", "slf4j-simple", "netty-codec", "netty-resolver"].map((name) => join(jarDir, `${name}.jar`));
  const names = await readdir(jarDir).catch(() => []);
  const isRecent = names.some((name) => isSupportedVersion(/^zookeeper-(\d[\d.]*)\.jar$/.exec(name)?.[1] ?? ""));
  return isRecent && packaged.every((jar) => existsSync(jar)) ? packaged : bundled;
}

function pinnedJarsIn(directory: string): string[] | undefined {
  const jars = pinnedJars.map(({ name }) => join(directory, name));
  return jars.every((jar) => existsSync(jar)) ? jars : undefined;
}

/**
 * Copies the jars of Mesolite's package into the machine's directory. A JVM opens jars when it first needs them, and by then an
 * upgrade or a downgrade may have removed those of the package.
 */
export async function withOwnJars(dir: string, found: ZooKeeperInstallation): Promise<ZooKeeperInstallation> {
  if (!found.classpath.every((jar) => pinnedJars.some(({ name }) => name === basename(jar)))) return found;
  try {
    // This also corrects the mode of the jars that are already there.
    for (const jar of found.classpath) await storeJar(releaseDirOf(dir), basename(jar), await readFile(jar));
  } catch {
    // The server must also start on a full disk.
  }
  return { ...found, classpath: pinnedJarsIn(releaseDirOf(dir)) ?? found.classpath };
}

/** Whether a version of ZooKeeper, such as "3.8.0-11", is 3.8 or later. */
export function isSupportedVersion(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map((part) => Number.parseInt(part, 10));
  return major > 3 || (major === 3 && minor >= 8);
}

/** Returns the first Java 11 or later in JAVA_HOME, in PATH or in /usr/bin. */
export async function findJava(): Promise<string | undefined> {
  const { JAVA_HOME: home, PATH: path = "" } = process.env;
  for (const java of findPrograms("java", [...(home ? [join(home, "bin")] : []), ...path.split(delimiter), "/usr/bin"])) {
    try {
      await access(java, constants.X_OK);
      const { stderr } = await promisify(execFile)(java, ["-Xmx16m", "-version"], { timeout: 30_000 });
      if (Number(/version "(\d+)/.exec(stderr)?.[1]) >= minJavaVersion) return stablePath(java);
    } catch {
      // This program does not work, but a later one may.
    }
  }
  return undefined;
}
