/**
 * What is on disk about containers that were nested by calls, so that the agent's next process finds them and who waits for them: a JSON file
 * for each, with its spec and, once it has ended, how. Lost when the machine restarts, like the containers.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import type { ContainerSpec, Exit, Limitation } from "@mesolite/base";

/** How a container ended. */
export interface End {
  readonly exit: Exit;
  readonly limitation?: Limitation | undefined;
}

export interface NestedRecord {
  readonly spec: ContainerSpec;
  readonly end?: End | undefined;
}

/** JSON has no Infinity, which limits use. No text of a spec can be this one, for it holds a NUL. */
const infinityText = "\u0000Infinity";

export class NestedFiles {
  readonly #directory: string;

  /** @param directory made when it is missing */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  }

  write(record: NestedRecord): void {
    const file = this.#file(record.spec.containerId);
    const text = JSON.stringify(record, (_key, value: unknown) => (value === Infinity ? infinityText : value));
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }

  remove(containerId: string): void {
    rmSync(this.#file(containerId), { force: true });
  }

  /** In no order. What can't be read is removed: its container is killed as one that nobody knows. */
  readAll(): readonly NestedRecord[] {
    return readdirSync(this.#directory).flatMap((name) => {
      const file = `${this.#directory}/${name}`;
      try {
        if (!name.endsWith(".json")) throw new Error("the record is incomplete");
        const text = readFileSync(file, "utf8");
        return [JSON.parse(text, (_key, value: unknown) => (value === infinityText ? Infinity : value)) as NestedRecord];
      } catch {
        rmSync(file, { force: true });
        return [];
      }
    });
  }

  #file(containerId: string): string {
    return `${this.#directory}/${containerId}.json`;
  }
}
