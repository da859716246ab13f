/**
 * A pool of unused FIFOs. Node cannot create them, and running `mkfifo` for each task would add about a quarter to the cost of a
 * launch.
 */
import { randomUUID } from "node:crypto";
import { readdirSync, renameSync, rmSync } from "node:fs";
import type { ScriptRunner } from "../process/script-runner.ts";

const suffix = ".fifo";
const batchSize = 64;

export class SpareFifos {
  readonly #directory: string;
  readonly #runner: ScriptRunner;
  readonly #names: string[];
  readonly #closing = new AbortController();
  #refill: Promise<void> | undefined;

  constructor(directory: string, runner: ScriptRunner) {
    this.#directory = directory;
    this.#runner = runner;
    this.#names = this.#list();
  }

  /**
   * Moves a spare FIFO to `path`, which must be in the same directory.
   * @throws if no FIFO can be created
   */
  async take(path: string): Promise<void> {
    for (;;) {
      const name = this.#names.pop();
      if (name !== undefined) return renameSync(`${this.#directory}/${name}`, path);
      await (this.#refill ??= this.#createBatch().finally(() => (this.#refill = undefined)));
    }
  }

  close(): void {
    this.#closing.abort();
    for (const name of this.#names.splice(0)) rmSync(`${this.#directory}/${name}`, { force: true });
  }

  async #createBatch(): Promise<void> {
    const names = Array.from({ length: batchSize }, () => `${randomUUID()}${suffix}`);
    // Mode 666 lets the task reopen /dev/stdout as any user. Other processes cannot reach the FIFOs, because the directory's mode
    // keeps them out.
    const command = { kind: "exec", file: "mkfifo", argv: ["mkfifo", "-m", "666", ...names] } as const;
    const outcome = await this.#runner.runTool({ command, environment: {}, cwd: this.#directory }, this.#closing.signal);
    this.#names.push(...this.#list());
    if (this.#names.length > 0) return;
    const reason = outcome.kind === "ended" ? outcome.output.trim().split("\n").at(-1) : "the agent is shutting down";
    throw new Error(`cannot create the pipes for the container's output in ${this.#directory}: ${reason}`);
  }

  #list(): string[] {
    return readdirSync(this.#directory).filter((name) => name.endsWith(suffix));
  }
}
