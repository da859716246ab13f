import { execFile } from "node:child_process";
import { delimiter } from "node:path";
import { promisify } from "node:util";
import {
  findJars,
  findJava,
  findPrograms,
  findZooKeeper,
  isSupportedVersion,
  type ZooKeeperInstallation,
} from "./find-zookeeper.ts";
import { fetchJars, mavenRepository, pinnedJars, pinnedVersion, releaseDirOf } from "./pinned-release.ts";

export interface InstallOptions {
  /** The machine's directory. */
  readonly dir: string;
  /** Receives one line before each step. */
  readonly report: (line: string) => void;
}

const commandTimeoutMs = 15 * 60_000;
/** Distributions that use dnf have no common name for the default Java runtime. */
const dnfJavaPackages = ["java-21-openjdk-headless", "java-17-openjdk-headless", "java-latest-openjdk-headless"];

/**
 * Installs Java and ZooKeeper, if they are missing. Packages are used only when running as root. Without a recent package of
 * ZooKeeper, the pinned release is downloaded into the machine's directory.
 * @throws an error with a remedy
 */
export async function installZooKeeper({ dir, report }: InstallOptions): Promise<ZooKeeperInstallation> {
  const needs = { java: !(await findJava()), jars: !(await findJars(dir)) };
  if ((needs.java || needs.jars) && process.getuid?.() === 0) {
    try {
      await installPackages(needs, report);
    } catch (error) {
      report((error as Error).message);
    }
  }
  if (!(await findJava())) {
    throw new Error("ZooKeeper needs Java 11 or later. Install a Java runtime, such as default-jre-headless, or set JAVA_HOME");
  }
  if (!(await findJars(dir))) {
    report(`Downloading ZooKeeper ${pinnedVersion} into ${releaseDirOf(dir)}`);
    await fetchJars(pinnedJars, mavenRepository(), releaseDirOf(dir));
  }
  const installation = await findZooKeeper(dir);
  if (!installation) throw new Error(`ZooKeeper is still missing in ${releaseDirOf(dir)}. Run the command again`);
  return installation;
}

async function installPackages(needs: { java: boolean; jars: boolean }, report: InstallOptions["report"]): Promise<void> {
  const has = (name: string): boolean => findPrograms(name, (process.env["PATH"] ?? "").split(delimiter)).length > 0;
  if (has("apt-get")) {
    report("Updating the package lists");
    // One unreachable repository fails the update, although the other repositories may have the packages.
    await run("apt-get", ["update"]).catch((error: unknown) => report((error as Error).message));
    // This package has only the jars, so it adds no user and starts no service.
    const candidate = /Candidate: (?:\d+:)?(\S+)/.exec(await run("apt-cache", ["policy", "libzookeeper-java"]))?.[1] ?? "";
    const packages = [
      ...(needs.java ? ["default-jre-headless"] : []),
      ...(needs.jars && isSupportedVersion(candidate) ? ["libzookeeper-java", "libslf4j-java"] : []),
    ];
    if (packages.length === 0) return;
    report(`Installing ${packages.join(", ")}`);
    await run("apt-get", ["install", "--yes", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=120", ...packages]);
  } else if (has("dnf") && needs.java) {
    // Fedora and RHEL have no package of ZooKeeper.
    for (const name of dnfJavaPackages) {
      report(`Installing ${name}`);
      await run("dnf", ["install", "--assumeyes", name]).catch((error: unknown) => report((error as Error).message));
      if (await findJava()) return;
    }
  }
}

async function run(command: string, args: readonly string[]): Promise<string> {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" };
  try {
    return (await promisify(execFile)(command, args, { env, timeout: commandTimeoutMs, maxBuffer: 16 * 2 ** 20 })).stdout;
  } catch (error) {
    const { stderr, message } = error as Error & { stderr?: string };
    const reason = (stderr?.trim() || message).split("\n").slice(-3).join(" ");
    throw new Error(`\`${command} ${args.join(" ")}\` failed: ${reason}`, { cause: error });
  }
}
