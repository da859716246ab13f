import { type Environment, type Random, secretPrefix } from "@mesolite/base";
import { decodeBase64, decodeUtf8 } from "@mesolite/wire";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import { Violation } from "../violation.ts";

const path = "/v2/secrets/sim/key";

/** Somebody who sets, changes and removes the secret that some apps name, and watches what their tasks are given. */
export class SecretKeeper {
  readonly random: Random;
  /** What an app that wants it has in its definition. */
  readonly named = { env: { WANTS: "KEY", KEY: { secret: "key" } }, secrets: { key: { source: "sim/key" } } };
  readonly #leader: () => MarathonNode;
  readonly #values = new Set<string>();

  constructor(random: Random, leader: () => MarathonNode) {
    this.random = random;
    this.#leader = leader;
  }

  act(): void {
    if (this.random.chance(0.7)) this.set();
    else this.#leader().request({ method: "DELETE", path, query: { force: ["true"] } });
  }

  /** What waits for it can start. */
  set(): void {
    const value = `value-${this.#values.size}`;
    this.#values.add(value);
    this.#leader().request({ method: "PUT", path, body: { value } });
  }

  /** A task that wants it never runs without it, nor with what nobody has set. */
  check(tasks: readonly { readonly taskId: string; readonly environment: Environment }[]): void {
    for (const { taskId, environment } of tasks) {
      if (environment["WANTS"] === undefined) continue;
      const { KEY = "" } = environment;
      const value = decodeUtf8(decodeBase64(KEY.slice(secretPrefix.length)) ?? new Uint8Array());
      if (!KEY.startsWith(secretPrefix) || !this.#values.has(value))
        throw new Violation("secrets", `task ${taskId} runs with the secret '${value}', which nobody has set`);
    }
  }
}
