import { createPrivateKey } from "node:crypto";
import { expect, test } from "vitest";
import { testCa, testPem } from "../../../../tests/support/test-certificates.ts";
import { hostProblem, parseCertificate } from "./parse-certificate.ts";

const pem = testPem(["shop.example.com", "*.Apps.example.com"]);
const [certificate, key] = pem.split(/(?=-----BEGIN PRIVATE)/);
const locked = createPrivateKey(key).export({ type: "pkcs8", format: "pem", cipher: "aes-128-cbc", passphrase: "secret" });

test("accepts the key before the chain, and drops all other text", () => {
  expect(
    parseCertificate(`password=1\r\n${key}${certificate.replaceAll("\n", "\r\n")}note\n${testCa.certificate}`),
  ).toMatchObject({
    value: { pem: certificate + testCa.certificate + key, issuer: "Test CA", names: ["shop.example.com", "*.apps.example.com"] },
  });
});

test.each([
  ["a password", "hunter2", "no certificate"],
  ["a missing key", certificate, "no private key"],
  ["another key", certificate + testCa.key, "does not match"],
  ["a chain in the wrong order", testCa.certificate + pem, "does not match the first certificate"],
  ["an encrypted key", certificate + String(locked), "password-protected"],
  ["a damaged key", certificate + key.replace(/\n.{20}/, "\n"), "cannot be parsed"],
  ["a damaged certificate", pem.replace(/\n.{20}/, "\n"), "cannot be loaded"],
  ["an endless chain", pem + certificate.repeat(10), "more than 10"],
])("rejects %s", (_, text, message) => {
  expect(parseCertificate(text)).toEqual({ ok: false, error: expect.stringContaining(message) });
});

test("a wildcard covers exactly one label", () => {
  const covers = (host: string): boolean => hostProblem(parseCertificate(pem).value, host) === undefined;
  expect(["shop.example.com", "a.apps.example.com", "*.apps.example.com", "*"].filter((host) => !covers(host))).toEqual([]);
  expect(["apps.example.com", "a.b.apps.example.com", "*.example.com", "10.0.0.1"].filter(covers)).toEqual([]);
});
