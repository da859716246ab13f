/**
 * Copies of small file blobs in Marathon's store, so that every backup has the configuration files of its definitions. They are
 * encrypted, because such files often contain passwords.
 */
import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { deflateSync, inflateSync } from "node:zlib";
import { type Sliced, storeKeys } from "@mesolite/marathon";
import type { ArtifactStore } from "./artifact-store.ts";
import { topGroupOf } from "./catalog.ts";
import type { MarathonOptions } from "../marathon-options.ts";

/** The archive of a file that is as large as the largest secret. */
export const maxEmbeddedBytes = 96 * 1024;
/** A restore accepts 60 MiB of state. Each copy counts as at least `minCopyBytes`, which also limits their number. */
const maxBytes = 2 ** 24;
const maxGroupBytes = 2 ** 22;
const minCopyBytes = 2 ** 11;

interface Copy {
  readonly path: string;
  /** Compressed, encrypted, and in Base64. */
  readonly sealed: string;
  /** Absent in the records of earlier releases. */
  readonly keyId?: string | undefined;
}

export class EmbeddedBlobs {
  readonly #store: ArtifactStore;
  readonly #box: MarathonOptions["secrets"];
  readonly #copies = new Map<string, Copy>();
  /** By group. The total has the key "". */
  readonly #bytes = new Map<string, number>();

  constructor(store: ArtifactStore, box: MarathonOptions["secrets"]) {
    this.#store = store;
    this.#box = box;
  }

  *load(records: ReadonlyMap<string, Uint8Array>): Sliced<void> {
    const prefix = storeKeys.embeddedBlob("");
    for (const [key, value] of records) {
      if (key.startsWith(prefix)) this.#count(JSON.parse(Buffer.from(value).toString()) as Copy, 1);
      yield 0.1;
    }
  }

  get paths(): readonly string[] {
    return [...this.#copies.keys()];
  }

  get copies(): Iterable<Copy> {
    return this.#copies.values();
  }

  async reencrypt(old: Copy): Promise<void> {
    await this.#store.catalog.change(() => {
      const { path } = old;
      const sealed = this.#copies.get(path) === old && this.#box?.reencrypt(old.sealed, path);
      if (!sealed) return {};
      const copy = { path, keyId: this.#box?.keyId, sealed };
      const puts = [{ key: keyOf(path), value: Buffer.from(JSON.stringify(copy)) }];
      return { puts, onCommitted: () => void this.#copies.set(path, copy) };
    });
  }

  /** Copies a stored blob, if it is small and there is space. */
  async add(path: string): Promise<void> {
    const { catalog, replication } = this.#store;
    const record = this.#store.blob(path);
    if (!this.#box || !record || record.sizeBytes > maxEmbeddedBytes || this.#copies.has(path) || this.#fullness(path) >= 1)
      return;
    const content = deflateSync(await buffer(await replication.read(record.sha256)));
    const copy = { path, keyId: this.#box.keyId, sealed: Buffer.from(this.#box.encrypt(content, path)).toString("base64") };
    const puts = [{ key: keyOf(path), value: Buffer.from(JSON.stringify(copy)) }];
    await catalog.change(() => (this.#copies.has(path) ? {} : { puts, onCommitted: () => this.#count(copy, 1) }));
  }

  /** Stores a blob again if the artifact store has lost it. */
  async recover(path: string): Promise<void> {
    const copy = this.#copies.get(path);
    if (!copy) return;
    await this.#store.replication.surveyed();
    const content = this.#store.copiesOf(path) === 0 && this.#box?.decrypt(Buffer.from(copy.sealed, "base64"), path);
    if (content) await this.#store.save({ path, data: Readable.from([inflateSync(content)]) });
  }

  /** Whether the copies for earlier versions should make way for new ones. */
  isCrowded(path: string): boolean {
    return this.#fullness(path) > 0.5;
  }

  async remove(path: string): Promise<void> {
    await this.#store.catalog.change(() => {
      const copy = this.#copies.get(path);
      return copy ? { puts: [{ key: keyOf(path), value: undefined }], onCommitted: () => this.#count(copy, -1) } : {};
    });
  }

  #fullness(path: string): number {
    return Math.max((this.#bytes.get("") ?? 0) / maxBytes, (this.#bytes.get(topGroupOf(path)) ?? 0) / maxGroupBytes);
  }

  #count(copy: Copy, sign: 1 | -1): void {
    const bytes = sign * Math.max(minCopyBytes, copy.sealed.length);
    for (const key of ["", topGroupOf(copy.path)]) this.#bytes.set(key, (this.#bytes.get(key) ?? 0) + bytes);
    if (sign > 0) this.#copies.set(copy.path, copy);
    else this.#copies.delete(copy.path);
  }
}

function keyOf(path: string): string {
  return storeKeys.embeddedBlob(hash("sha256", path).slice(0, 32));
}
