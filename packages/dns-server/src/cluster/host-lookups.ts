import { lookup } from "node:dns/promises";
import { isAddress } from "./cluster-task.ts";

/** Names are resolved again after this time. */
const maxAgeMs = 60_000;
const retryMs = 5_000;

/** Keeps the addresses of some host names up to date. A name keeps its last addresses while its lookups fail. */
export class HostLookups {
  readonly #addresses: Map<string, readonly string[]>;
  readonly #names: () => Iterable<string | undefined>;
  readonly #onChange: () => void;
  readonly #dueAtMs = new Map<string, number>();
  #isRunning = false;
  #isStale = false;
  #isStopped = false;

  constructor(addresses: Map<string, readonly string[]>, names: () => Iterable<string | undefined>, onChange: () => void) {
    this.#addresses = addresses;
    this.#names = names;
    this.#onChange = onChange;
  }

  /** Resolves the names that are new or due. One lookup runs at a time, because each blocks one of the four threads for file I/O. */
  async refresh(): Promise<void> {
    this.#isStale = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#isStale) {
      this.#isStale = false;
      const names = new Set([...this.#names()].filter((name) => name !== undefined).filter((name) => !isAddress(name)));
      for (const known of [this.#addresses, this.#dueAtMs])
        for (const name of known.keys()) if (!names.has(name)) known.delete(name);
      for (const name of names)
        if (!this.#isStopped && (this.#dueAtMs.get(name) ?? 0) <= performance.now()) await this.#resolve(name);
    }
    this.#isRunning = false;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #resolve(name: string): Promise<void> {
    const found = /^[\w.-]{1,254}$/.test(name) ? await lookup(name, { all: true }).catch(() => []) : [];
    const addresses = found
      .map(({ address }) => address)
      .filter(isAddress)
      .sort();
    this.#dueAtMs.set(name, performance.now() + (addresses.length > 0 ? maxAgeMs : retryMs));
    if (this.#isStopped || addresses.length === 0 || addresses.join() === this.#addresses.get(name)?.join()) return;
    this.#addresses.set(name, addresses);
    this.#onChange();
  }
}
