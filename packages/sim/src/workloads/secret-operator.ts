import { type Environment, type Random, secretPrefix } from "@mesolite/base";
import type { MarathonState, StoredSecret } from "@mesolite/marathon";
import { decodeBase64, decodeUtf8 } from "@mesolite/wire";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import { openSimSeal } from "../nodes/secrets.ts";
import { Violation } from "../violation.ts";

const name = "sim/key";
const path = `/v2/secrets/${name}`;

/**
 * An operator that sets, updates, deletes and restores the secret that some apps refer to. It checks the values that their tasks
 * receive, that a value which ends is kept, and that only a request for it brings one back.
 */
export class SecretOperator {
  readonly random: Random;
  /** The fields that an app definition needs in order to use the secret. */
  readonly named = { env: { WANTS: "KEY", KEY: { secret: "key" } }, secrets: { key: { source: name } } };
  readonly #leader: () => MarathonNode;
  readonly #values = new Set<string>();
  /** The secret of each core after its last step. */
  readonly #seen = new WeakMap<MarathonState, StoredSecret | undefined>();
  /** The number of the last acknowledged value, unless an earlier one has been asked for since. */
  #oldestAllowed = 0;
  #returns = 0;

  constructor(random: Random, leader: () => MarathonNode) {
    this.random = random;
    this.#leader = leader;
  }

  act(): void {
    if (this.random.chance(0.7)) return this.set();
    const action = this.random.pick(["delete", "delete", "restore", "restore", "destroy"] as const);
    if (action === "delete") return this.#leader().request({ method: "DELETE", path, query: { force: ["true"] } });
    if (action === "restore") this.allowReturn();
    this.#leader().request({ method: "POST", path: `/v2/earlier-values/${action}`, body: { names: [name] } });
  }

  allowReturn(): void {
    this.#returns++;
    this.#oldestAllowed = 0;
  }

  leaderStepped(state: MarathonState): void {
    const [before, after] = [this.#seen.get(state), state.secrets.get(name)];
    if (before === after) return;
    this.#seen.set(state, after);
    if (before && before.sealed !== after?.sealed && !state.earlierValues.of(name).some(({ sealed }) => sealed === before.sealed))
      throw new Violation("secrets", `the value of ${before.changedAt} was not kept`);
    const value = after && decodeUtf8(openSimSeal(decodeBase64(after.sealed)!, name)!);
    if (value && Number(value.slice("value-".length)) < this.#oldestAllowed)
      throw new Violation("secrets", `'${value}' has returned without a request for it`);
  }

  /** Sets a new value, which unblocks tasks that are waiting for the secret. */
  set(): void {
    const [number, returns] = [this.#values.size, this.#returns];
    const value = `value-${number}`;
    this.#values.add(value);
    this.#leader().request({ method: "PUT", path, body: { value } }, (status) => {
      if ((status === 200 || status === 201) && returns === this.#returns) this.#oldestAllowed = number;
    });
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
