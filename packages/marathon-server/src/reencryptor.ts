import { setImmediate } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import type { MarathonState, Reencryption } from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import type { SecretBox } from "@mesolite/service";
import type { EmbeddedBlobs } from "./artifacts/embedded-blobs.ts";
import { acmeLabels } from "./certificates/encrypted-text.ts";

const pollIntervalMs = 250;
const singleKeyIntervalMs = 2_000;
const retryDelayMs = 10_000;
/** A batch is one step of the core and one commit. Each ciphertext counts as at least `minLength`. */
const [maxBatchLength, minLength] = [2 ** 17, 2 ** 12];

interface Parts {
  readonly box: SecretBox;
  readonly state: () => Pick<MarathonState, "secrets" | "earlierValues" | "certificates">;
  readonly embedded: EmbeddedBlobs | undefined;
  readonly onKeysChanged: (keyIds: readonly string[]) => void;
  /** Resolves when the records are durable. */
  readonly store: (records: readonly Reencryption[]) => Promise<void>;
  readonly log: Log;
}

interface Ciphertext {
  readonly sealed: string;
  readonly keyId?: string | undefined;
}

interface Candidate extends Pick<Reencryption, "kind" | "name"> {
  readonly record: object;
  readonly label: string;
  readonly values: readonly Ciphertext[];
}

/**
 * Converts the stored records to the current key while this Marathon is the leader. It keeps watching, because a release or an ACME
 * order that began before the key changed stores its ciphertexts later.
 */
export class Reencryptor {
  readonly #parts: Parts;
  #keyIds: readonly string[];
  /** The records that need no more work under `#keyIds`. A record that changes is a new object. */
  #checked = new WeakSet<object>();
  #revision: number | undefined;
  #isStoring = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#keyIds = parts.box.keyIds;
  }

  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** A ciphertext without a key ID counts until it has been checked. The result is 0 only once the last batch is durable. */
  countPending(): number {
    this.#followKeys();
    const blobs = [...(this.#parts.embedded?.copies ?? [])].filter((copy) => this.#isPending(copy, [copy]));
    const records = [...this.#candidates()].filter(({ record, values }) => this.#isPending(record, values));
    return Math.max(blobs.length + records.length, Number(this.#isStoring));
  }

  #followKeys(): void {
    const { keyIds } = this.#parts.box;
    if (keyIds === this.#keyIds) return;
    [this.#keyIds, this.#checked, this.#revision] = [keyIds, new WeakSet(), undefined];
    this.#parts.onKeysChanged(keyIds);
  }

  #isPending(record: object, values: readonly Ciphertext[]): boolean {
    if (this.#keyIds.length === 1 || this.#checked.has(record)) return false;
    return values.some(({ keyId }) => keyId === undefined || this.#keyIds.indexOf(keyId) > 0);
  }

  *#candidates(): Generator<Candidate> {
    const { secrets, earlierValues, certificates } = this.#parts.state();
    for (const [name, record] of secrets) {
      const values = [
        record,
        ...(record.pending ? [record.pending] : []),
        ...(record.rotatedOut ?? []).map((sealed) => ({ sealed })),
      ];
      yield { kind: "secret", name, record, label: name, values };
    }
    for (const record of earlierValues.all()) {
      const { name, sealed, keyId } = record;
      if (sealed !== undefined) yield { kind: "earlierValue", name, record, label: name, values: [{ sealed, keyId }] };
    }
    for (const [name, record] of certificates.acmeHosts) {
      const values = [record.certificate?.pem, record.order?.key].flatMap((one) => one ?? []);
      yield { kind: "acmeHost", name, record, label: acmeLabels.host(name), values };
    }
    const record = certificates.acmeAccount;
    if (record) yield { kind: "acmeAccount", name: "", record, label: acmeLabels.account, values: [record.key] };
  }

  async #poll(): Promise<void> {
    let delayMs = pollIntervalMs;
    try {
      this.#followKeys();
      if (this.#keyIds.length > 1) {
        await this.#convertRecords();
        await this.#convertBlobs();
      } else delayMs = singleKeyIntervalMs;
    } catch (error) {
      [this.#revision, delayMs] = [undefined, retryDelayMs];
      if (!this.#isStopped) this.#parts.log.warn(`Failed to re-encrypt the stored secrets, retrying: ${errorMessage(error)}`);
    }
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.#poll(), delayMs).unref();
  }

  async #convertRecords(): Promise<void> {
    const { box, state } = this.#parts;
    if (this.#revision === state().certificates.revision) return;
    this.#revision = state().certificates.revision;
    const batch: Reencryption[] = [];
    let length = 0;
    for (const { kind, name, record, label, values } of this.#candidates()) {
      if (this.#isStopped) return;
      this.#followKeys();
      length += minLength / 100;
      if (this.#isPending(record, values)) {
        const ciphertexts = values.flatMap(({ sealed: before }) => {
          length += Math.max(minLength, before.length);
          const after = box.reencrypt(before, label);
          return after === undefined ? [] : { before, after };
        });
        if (ciphertexts.length === 0) this.#checked.add(record);
        else batch.push({ kind, name, keyId: box.keyId, ciphertexts });
      }
      if (length < maxBatchLength) continue;
      await this.#store(batch.splice(0));
      length = 0;
    }
    await this.#store(batch);
  }

  async #store(batch: readonly Reencryption[]): Promise<void> {
    this.#isStoring = batch.length > 0;
    if (this.#isStoring) await this.#parts.store(batch).finally(() => (this.#isStoring = false));
    await setImmediate();
  }

  async #convertBlobs(): Promise<void> {
    const [{ embedded }, checked] = [this.#parts, this.#checked];
    for (const copy of embedded?.copies ?? []) {
      if (this.#isStopped || !this.#isPending(copy, [copy])) continue;
      await embedded?.reencrypt(copy);
      checked.add(copy);
      await setImmediate();
    }
  }
}
