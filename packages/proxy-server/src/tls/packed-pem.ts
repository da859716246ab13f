const certificateEnd = "-----END CERTIFICATE-----";

/** Most certificates come from a few CAs. If there are more chains than this, some of them are stored several times. */
const maxSharedChains = 100;
const sharedChains = new Map<string, string>();

/**
 * A certificate, its chain and its key, in less than half the memory of their text. The chain is shared with other certificates. The
 * rest is outside V8's heap, which grows beyond its contents.
 */
export class PackedPem {
  /** The text before and after the chain. */
  readonly #own: Buffer;
  readonly #chainOffset: number;
  readonly #chain: string;

  constructor(text: string) {
    const start = Math.max(text.indexOf(certificateEnd), 0);
    const end = Math.max(text.lastIndexOf(certificateEnd), 0);
    const leaf = text.slice(0, start);
    this.#own = Buffer.from(leaf + text.slice(end));
    this.#chainOffset = Buffer.byteLength(leaf);
    this.#chain = shared(text.slice(start, end));
  }

  get text(): string {
    return this.#own.toString("utf8", 0, this.#chainOffset) + this.#chain + this.#own.toString("utf8", this.#chainOffset);
  }
}

function shared(chain: string): string {
  const known = sharedChains.get(chain);
  if (known !== undefined) return known;
  if (sharedChains.size >= maxSharedChains) sharedChains.clear();
  const copy = Buffer.from(chain).toString(); // A slice would keep the whole text in memory.
  sharedChains.set(copy, copy);
  return copy;
}
