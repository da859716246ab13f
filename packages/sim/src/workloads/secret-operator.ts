import { type Environment, type Random, secretPrefix } from "@mesolite/base";
import { decodeBase64, decodeUtf8 } from "@mesolite/wire";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import { Violation } from "../violation.ts";

const path = "/v2/secrets/sim/key";

/**
 * An operator that sets, updates and deletes the secret that some apps refer to, and checks the values that their tasks receive.
 */
export class SecretOperator {
  readonly random: Random;
  /** The fields that an app definition needs in order to use the secret. */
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

  /** Sets a new value, which unblocks tasks that are waiting for the secret. */
  set(): void {
    const value = `value-${this.#values.size}`;
    this.#values.add(value);
    this.#leader().request({ method: "PUT", path, body: { value } });
  }

  /** Checks that every task that uses the secret has a value that was actually set. */
  check(tasks: readonly { readonly taskId: string; readonly environment: Environment }[]): void {
    for (const { taskId, environment } of tasks) {
      if (environment["WANTS"] === undefined) continue;
      const { KEY = "" } = environment;
      const value = decodeUtf8(decodeBase64(KEY.slice(secretPrefix.length)) ?? new Uint8Array());
      if (!KEY.startsWith(secretPrefix) || !this.#values.has(value))
        throw new Violation("secrets", `task ${taskId} runs with the secret '${value}', which was never set`);
    }
  }
}
