/** 2.5.29.35 */
const authorityKeyIdentifier = Buffer.from("551d23", "hex");
const tags = { integer: 0x02, extensions: 0xa3, keyIdentifier: 0x80 };

interface Element {
  readonly tag: number;
  readonly content: Buffer;
}

/**
 * Returns the ID of a certificate in ACME renewal information (RFC 9773, section 4.1), or undefined if the certificate has no
 * authority key identifier. Node.js does not expose that extension.
 */
export function renewalId(der: Buffer): string | undefined {
  const fields = children(children(children({ content: der })[0])[0]);
  const serial = fields.find(({ tag }) => tag === tags.integer);
  const extensions = children(children(fields.find(({ tag }) => tag === tags.extensions))[0]).map(children);
  const value = extensions.find(([id]) => id?.content.equals(authorityKeyIdentifier))?.at(-1);
  const keyId = children(children(value)[0]).find(({ tag }) => tag === tags.keyIdentifier);
  return keyId && serial && `${keyId.content.toString("base64url")}.${serial.content.toString("base64url")}`;
}

/** Splits DER content into its elements. Malformed input yields truncated elements, and never throws. */
function children(parent: Pick<Element, "content"> | undefined): Element[] {
  const found: Element[] = [];
  for (let rest = parent?.content; rest && rest.length >= 2;) {
    const [tag, first] = [rest.readUInt8(0), rest.readUInt8(1)];
    const start = first < 0x80 ? 2 : 2 + first - 0x80;
    const length = first < 0x80 ? first : rest.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    found.push({ tag, content: rest.subarray(start, start + length) });
    rest = rest.subarray(start + length);
  }
  return found;
}
