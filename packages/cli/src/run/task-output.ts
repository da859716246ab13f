import { deletedText } from "@mesolite/base";
import type { LogFile } from "../logs/log-file.ts";
import type { LogOutput } from "../logs/log-output.ts";
import { note } from "../logs/note.ts";

/** Copies one log of a task byte for byte, and resumes where a broken connection has left off. */
export class TaskOutput {
  readonly #file: LogFile;
  readonly #output: LogOutput;
  readonly #label: string | undefined;
  #next = 0;

  constructor(file: LogFile, output: LogOutput, label?: string) {
    this.#file = file;
    this.#output = output;
    this.#label = label;
  }

  /** Prints what the task has written since the last call. @returns why the output may be incomplete */
  async copy(): Promise<Error | undefined> {
    try {
      const size = await this.#file.size();
      if (size > this.#next) await this.#download();
      // An agent that is restarting reports its files as missing.
      const isMissing = size === 0 ? !(await this.#file.exists()) : this.#next < size;
      return isMissing ? new Error(`the agent does not serve ${this.#file.name}`) : undefined;
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      return error;
    }
  }

  /** Flushes an unterminated last line. */
  end(): Promise<void> {
    return this.#output.end(this.#label);
  }

  async #download(): Promise<void> {
    const { start, chunks } = await this.#file.download(this.#next);
    if (start > this.#next) note(deletedText(start - this.#next, this.#file.name));
    this.#next = Math.max(this.#next, start);
    // An Apache Mesos agent ignores the offset, and sends the whole file.
    let at = start;
    for await (const chunk of chunks) {
      const unseen = chunk.subarray(this.#next - at);
      at += chunk.length;
      this.#next += unseen.length;
      await this.#output.write(unseen, this.#label);
    }
  }
}
