import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { certificatesOf } from "./trusted-certificates.ts";

test.each([
  ["Debian", "/etc/ssl/certs/ca-certificates.crt"],
  ["Fedora", "/etc/pki/tls/certs/ca-bundle.crt"],
  ["Alpine", "/etc/ssl/cert.pem"],
])("trusts the system CAs of %s, unless SSL_CERT_FILE names another file", (_, file) => {
  const root = mkdtempSync(join(tmpdir(), "mesolite-trust-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), "the machine's");
  writeFileSync(join(root, "own.pem"), "one's own");
  const own = join(root, "own.pem");
  expect(certificatesOf({}, root)).toEqual(["the machine's"]);
  expect(certificatesOf({ NODE_EXTRA_CA_CERTS: own }, root)).toEqual(["the machine's", "one's own"]);
  expect(certificatesOf({ SSL_CERT_FILE: own }, root)).toEqual(["one's own"]);
});
