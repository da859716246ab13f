import { spawn, spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { shortRunJvmOptions } from "../support/java.ts";
import { repository } from "../support/program.ts";
import { downloadJar, mesosJars } from "./mesos-jars.ts";

export type Jars = keyof typeof mesosJars;

/**
 * Compiles the framework and the executor in `java/` against a Mesos jar, as a framework author would.
 * @returns the class path to run them with
 */
export function compilePuppet(jars: Jars, directory: string): string {
  const classes = join(directory, jars.replaceAll(" ", "-"));
  mkdirSync(classes, { recursive: true });
  const mesos = mesosJars[jars].map(downloadJar).join(":");
  const sources = ["PuppetFramework", "EchoExecutor", "StateKeeper"].map((name) =>
    join(import.meta.dirname, `java/${name}.java`),
  );
  const jvm = shortRunJvmOptions.map((option) => `-J${option}`);
  const javac = spawnSync("javac", [...jvm, "--release=17", "-nowarn", "-cp", mesos, "-d", classes, ...sources], {
    encoding: "utf8",
  });
  if (javac.status !== 0) throw new Error(`javac: ${javac.error?.message ?? javac.stderr}`);
  return [join(repository, "dist/mesolite-driver.jar"), mesos, classes].join(":");
}

/** A Java framework that the test controls through commands on stdin. */
export class Puppet {
  readonly #child;
  #output = "";
  #status: number | null | undefined;

  /** @param args see PuppetFramework.main */
  constructor(classPath: string, args: readonly string[]) {
    this.#child = spawn("java", ["-Xmx64m", ...shortRunJvmOptions, "-cp", classPath, "PuppetFramework", ...args]);
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.on("data", (chunk: Buffer) => {
        this.#output += chunk.toString();
      });
    this.#child.on("exit", (code) => {
      this.#status = code;
    });
  }

  get output(): string {
    return this.#output;
  }

  send(...words: readonly string[]): void {
    this.#child.stdin.write(`${words.join(" ")}\n`);
  }

  /**
   * Waits until `times` output lines start with the prefix.
   * @returns the last of those lines
   */
  waitForOutput(prefix: string, times = 1): Promise<string> {
    const lines = (): readonly string[] => this.#output.split("\n").filter((line) => line.startsWith(prefix));
    return eventually(
      () => `the framework prints "${prefix}"; its output:\n${this.#output.slice(-5_000)}`,
      () => lines()[times - 1],
    );
  }

  exited(): Promise<number | null> {
    return eventually(
      () => `the framework exits; its output:\n${this.#output.slice(-5_000)}`,
      () => (this.#status === undefined ? undefined : [this.#status]),
    ).then(([status]) => status ?? null);
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }
}
