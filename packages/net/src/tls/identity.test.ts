import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { openLab } from "../../test/lab.ts";
import { type IdentityFiles, readIdentity, validityProblem } from "./identity.ts";

const dayMs = 86_400_000;

/** Two certificates with their keys, as PEM and PKCS12. */
function files() {
  const lab = openLab();
  const [one, other] = [lab.env(["a"]), lab.env(["b"])];
  const [cert, key, otherKey] = [
    one["LIBPROCESS_SSL_CERT_FILE"],
    one["LIBPROCESS_SSL_KEY_FILE"],
    other["LIBPROCESS_SSL_KEY_FILE"],
  ];
  const openssl = (...args: string[]): Buffer => execFileSync("openssl", args, { stdio: ["ignore", "pipe", "ignore"] });
  const store = lab.write("store.p12", openssl("pkcs12", "-export", "-in", cert, "-inkey", key, "-passout", "pass:right"));
  const locked = lab.write("locked.key", openssl("pkey", "-in", key, "-aes256", "-passout", "pass:right"));
  return { lab, cert, key, otherKey, store, locked };
}

const identity = (certificate: string, key = certificate, password?: string): IdentityFiles => ({
  certificate: { option: "CERT", path: certificate },
  key: { option: "KEY", path: key },
  password,
});

test("reads a certificate and key from PEM, password-protected PEM and PKCS12", () => {
  const { cert, key, locked, store } = files();
  for (const given of [identity(cert, key), identity(cert, locked, "right"), identity(store, store, "right")])
    expect(readIdentity(given).certificate?.subject).toBe("CN=a");
});

test("rejects invalid files with an error that names them", () => {
  const { lab, cert, key, otherKey, store, locked } = files();
  const java = lab.write("store.jks", Buffer.from("feedfeed00000002", "hex"));
  const text = lab.write("text", "hello");
  const cut = lab.write("cut.pem", "-----BEGIN CERTIFICATE-----\nMIIB\n");
  const cases: [IdentityFiles, string][] = [
    [identity(`${cert}x`, key), `CERT=${cert}x: no such file`],
    [identity(lab.folder, key), `CERT=${lab.folder}: the path is a directory`],
    [identity(text, key), `CERT=${text}: expected certificates in PEM or PKCS12 format`],
    [identity(cut, key), `CERT=${cut}: the file contains no valid certificate`],
    [identity(cert, cert), `KEY=${cert}: the file contains no private key`],
    [identity(cert, otherKey), `KEY=${otherKey}: the key does not match the certificate in ${cert}`],
    [identity(cert, locked), `KEY=${locked}: the key is password-protected; decrypt it with \`openssl pkey -in ${locked}\``],
    [identity(cert, locked, "wrong"), `KEY=${locked}: the password is wrong`],
    [identity(store, store, "wrong"), `CERT=${store}: the password is wrong`],
    [identity(store, store), `CERT=${store}: the password is wrong`],
    [identity(java, java), `CERT=${java}: Java keystores (JKS) are not supported`],
  ];
  for (const [given, message] of cases) expect(() => readIdentity(given)).toThrow(message);
});

test("checks the validity period and mentions clock skew in the error", () => {
  const certificate = new X509Certificate(openLab().authority.certificate);
  expect(validityProblem(certificate, Date.now())).toBeUndefined();
  expect(validityProblem(certificate, Date.now() + 11 * dayMs)).toMatch(
    /^the certificate expired on \d{4}-\d\d-\d\d, or this machine's clock is ahead$/,
  );
  expect(validityProblem(certificate, Date.now() - 11 * dayMs)).toMatch(
    /^the certificate is not valid before .*clock is behind$/,
  );
});
