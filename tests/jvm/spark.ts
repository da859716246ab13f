// Installs Spark from PyPI and submits jobs to it.
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { pipInstall } from "../examples/default-python.ts";
import { type Program, repository, start } from "../support/program.ts";

const cache = join(homedir(), ".cache/mesolite-examples");
export const sparkHome = join(cache, "spark/pyspark");
export const driverJar = join(repository, "dist/mesolite-driver.jar");

/** Installs Spark once, in the version and with the hashes of the example. */
export function installSpark(example: "spark" | "spark-standalone" = "spark"): void {
  const requirements = join(repository, "examples", example, "requirements.txt");
  const version = /^pyspark==(\S+)/m.exec(readFileSync(requirements, "utf8"))?.[1];
  pipInstall(example, `pyspark-${version}`, "--require-hashes", "-r", requirements);
}

/** Binds Spark to 127.0.0.1 and selects Debian's Python and Java, because Spark 3.5 does not support the latest ones. */
export const sparkEnv = {
  SPARK_LOCAL_IP: "127.0.0.1",
  PYSPARK_PYTHON: "/usr/bin/python3",
  JAVA_HOME: "/usr/lib/jvm/default-java",
};

/** A short job finishes before the JVM's optimizations pay off. */
const quickJvm = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

/** These settings are small enough for a test agent. */
const usualSettings = {
  "spark.driver.extraJavaOptions": quickJvm,
  "spark.executor.extraJavaOptions": quickJvm,
  "spark.executorEnv.JAVA_HOME": sparkEnv.JAVA_HOME,
  "spark.cores.max": "2",
  "spark.executor.cores": "1",
  "spark.executor.memory": "512m",
  "spark.ui.enabled": "false",
  "spark.driver.extraClassPath": driverJar,
};

/**
 * @param master `HOST:PORT`
 * @param settings Spark settings that add to or override the defaults
 * @param app the program and its arguments
 */
export function submit(master: string, settings: Readonly<Record<string, string>>, app: readonly string[]): Program {
  const conf = Object.entries({ ...usualSettings, ...settings }).flatMap(([name, value]) => ["--conf", `${name}=${value}`]);
  return start(join(sparkHome, "bin/spark-submit"), ["--master", `mesos://${master}`, ...conf, ...app], { env: sparkEnv });
}
