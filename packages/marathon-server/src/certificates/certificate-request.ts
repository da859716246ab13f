import { createPublicKey, sign } from "node:crypto";

const tags = { integer: 0x02, bitString: 0x03, octetString: 0x04, sequence: 0x30, set: 0x31, attributes: 0xa0, dnsName: 0x82 };

/** Object identifiers, with their tag and length. */
const extensionRequest = Buffer.from("06092a864886f70d01090e", "hex"); // 1.2.840.113549.1.9.14
const subjectAltName = Buffer.from("0603551d11", "hex"); // 2.5.29.17
const ecdsaWithSha256 = Buffer.from("06082a8648ce3d040302", "hex"); // 1.2.840.10045.4.3.2

/**
 * Returns a certificate signing request (RFC 2986) for one host in DER format. The subject is empty, because a common name cannot
 * hold more than 64 characters.
 * @param key an ECDSA private key in PEM format
 */
export function certificateRequest(host: string, key: string): Buffer {
  const names = der("sequence", der("dnsName", Buffer.from(host)));
  const extensions = der("sequence", der("sequence", subjectAltName, der("octetString", names)));
  const info = der(
    "sequence",
    der("integer", Buffer.of(0)),
    der("sequence"),
    createPublicKey(key).export({ type: "spki", format: "der" }),
    der("attributes", der("sequence", extensionRequest, der("set", extensions))),
  );
  return der("sequence", info, der("sequence", ecdsaWithSha256), der("bitString", Buffer.of(0), sign("sha256", info, key)));
}

/** Encodes a value of less than 64 KiB. */
function der(tag: keyof typeof tags, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const lengthBytes = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tags[tag], ...lengthBytes), content]);
}
