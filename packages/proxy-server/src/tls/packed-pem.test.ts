import { expect, test } from "vitest";
import { PackedPem } from "./packed-pem.ts";

const block = (label: string, body: string) => `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;
const [leaf, issuer, key] = [block("CERTIFICATE", "leaf"), block("CERTIFICATE", "issuer"), block("PRIVATE KEY", "key")];

test.for(["", "not PEM", leaf + key, leaf + issuer + issuer + key, key + leaf + issuer, `é${leaf}ü${issuer}à${key}`])(
  "returns the text unchanged (%#)",
  (text) => expect(new PackedPem(text).text).toBe(text),
);

test("keeps the chains of many different CAs", () => {
  const texts = Array.from({ length: 250 }, (_, i) => leaf + block("CERTIFICATE", `issuer${i % 125}`) + key);
  expect(texts.map((text) => new PackedPem(text)).map(({ text }) => text)).toEqual(texts);
});
