import { readFileSync } from "node:fs";
import { type ContainerSpec, type HostPort, parseHostPorts } from "@mesolite/base";
import { replaceFile } from "@mesolite/runtime/replace-file";

/**
 * The host ports behind access rules. A container starts with those of its launch, and only a line about its task in the DNS server's
 * list changes them. That list loses the tasks of an unreachable agent, which keep running.
 */
export class RestrictedPorts {
  readonly #file: string;
  /** What the list said last, as text, by container ID. */
  #listed = new Map<string, string>();
  #saved = "";

  /** @param file keeps the ports across a restart of the agent */
  constructor(file: string) {
    this.#file = file;
    try {
      this.#saved = readFileSync(file, "utf8");
      this.#listed = linesById(this.#saved.split("\n"));
    } catch {
      // Nothing has been listed since the machine booted.
    }
  }

  of({ containerId, restrictedPorts = [] }: ContainerSpec): readonly HostPort[] {
    const text = this.#listed.get(containerId);
    return text === undefined ? restrictedPorts : parseHostPorts(text);
  }

  /** Applies the list to these containers, and forgets all others. */
  follow(specs: Iterable<ContainerSpec>, list: readonly string[]): void {
    const [byTask, known] = [linesById(list), this.#listed];
    this.#listed = new Map();
    for (const { containerId, taskId, executorId = "" } of specs) {
      // Marathon names a custom executor after its task.
      const text = byTask.get(taskId) ?? byTask.get(executorId.replace(/^marathon-/, "")) ?? known.get(containerId);
      if (text !== undefined) this.#listed.set(containerId, text);
    }
  }

  async save(): Promise<void> {
    const text = [...this.#listed].map((entry) => `${entry.join(" ")}\n`).join("");
    if (text !== this.#saved) await replaceFile(this.#file, text, { durability: "none" });
    this.#saved = text;
  }
}

function linesById(lines: readonly string[]): Map<string, string> {
  return new Map(lines.map((line) => line.split(" ")).flatMap(([id, ...words]) => (id ? [[id, words.join(" ")] as const] : [])));
}
