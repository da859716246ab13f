import { errorMessage } from "@mesolite/base/error-message";
import { aptInstall, hasProgram, run, updatePackageLists } from "../machine/system-packages.ts";
import { findJars, findJava, findZooKeeper, isSupportedVersion, type ZooKeeperInstallation } from "./find-zookeeper.ts";
import { fetchJars, mavenRepository, pinnedJars, pinnedVersion, releaseDirOf } from "./pinned-release.ts";

export interface InstallOptions {
  /** The machine's directory. */
  readonly dir: string;
  /** Receives one line before each step. */
  readonly report: (line: string) => void;
}

/** Distributions that use dnf have no common name for the default Java runtime. */
const dnfJavaPackages = ["java-21-openjdk-headless", "java-17-openjdk-headless", "java-latest-openjdk-headless"];

/**
 * Installs Java and ZooKeeper, if they are missing. Packages are used only when running as root. Without a recent package of
 * ZooKeeper, an installation from npm downloads the pinned release into the machine's directory.
 * @throws an error with a remedy
 */
export async function installZooKeeper({ dir, report }: InstallOptions): Promise<ZooKeeperInstallation> {
  const needs = { java: !(await findJava()), jars: !(await findJars(dir)) };
  if ((needs.java || needs.jars) && process.getuid?.() === 0) {
    try {
      await installPackages(needs, report);
    } catch (error) {
      report(errorMessage(error));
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
  if (hasProgram("apt-get")) {
    await updatePackageLists(report);
    // This package has only the jars, so it adds no user and starts no service.
    const candidate = /Candidate: (?:\d+:)?(\S+)/.exec(await run("apt-cache", ["policy", "libzookeeper-java"]))?.[1] ?? "";
    const packages = [
      ...(needs.java ? ["default-jre-headless"] : []),
      ...(needs.jars && isSupportedVersion(candidate) ? ["libzookeeper-java", "libslf4j-java"] : []),
    ];
    if (packages.length > 0) await aptInstall(packages, report);
  } else if (hasProgram("dnf") && needs.java) {
    // Fedora and RHEL have no package of ZooKeeper.
    for (const name of dnfJavaPackages) {
      report(`Installing ${name}`);
      await run("dnf", ["install", "--assumeyes", name]).catch((error: unknown) => report(errorMessage(error)));
      if (await findJava()) return;
    }
  }
}
