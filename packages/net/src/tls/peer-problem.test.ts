import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate } from "node:tls";
import { expect, test } from "vitest";
import { makeCa, makeCertificate } from "./make-certificates.ts";
import { peerProblem } from "./peer-problem.ts";

const time = { from: new Date(0), until: new Date(1e12) };
const authority = makeCa({ name: "ca", ...time });
const legacyObject = (hosts: readonly string[]) =>
  new X509Certificate(makeCertificate(authority, { name: "cn.example", hosts, ...time }).certificate).toLegacyObject();

/** A peer at 10.0.0.9 whose certificate chain has the given number of signers. */
function peer(hosts: readonly string[], signers = 1) {
  const chain = { ...legacyObject(hosts) } as DetailedPeerCertificate;
  let last = chain;
  for (let i = 0; i < signers; i++) last = last.issuerCertificate = { ...last } as DetailedPeerCertificate;
  last.issuerCertificate = last;
  return { remoteAddress: "::ffff:10.0.0.9", getPeerCertificate: () => chain };
}

const openssl = { nameScheme: "openssl", verifiesAddresses: true, verifyDepth: 4 } as const;
const legacy = { ...openssl, nameScheme: "legacy" } as const;
const noAddresses = { ...openssl, verifiesAddresses: false };

test.each([
  ["a matching name", "m.example", ["m.example"], openssl, undefined],
  ["a name that matches a wildcard", "m.lab.example", ["*.lab.example"], openssl, undefined],
  ["another's name", "m.example", ["x.example"], openssl, "the peer's certificate is for DNS:x.example, not for m.example"],
  ["a matching address", "10.0.0.9", ["10.0.0.9"], openssl, undefined],
  [
    "an address while address verification is disabled",
    "10.0.0.9",
    ["10.0.0.9"],
    noAddresses,
    /by its IP address 10\.0\.0\.9, but LIBPROCESS_SSL_VERIFY_IPADD/,
  ],
  ["the reverse DNS name", "10.0.0.9", ["dns.example"], legacy, undefined],
  [
    "the reverse DNS name is not enough for the openssl scheme",
    "10.0.0.9",
    ["dns.example"],
    openssl,
    "the peer's certificate is for DNS:dns.example, not for 10.0.0.9",
  ],
  ["a client's reverse DNS name", undefined, ["dns.example"], legacy, undefined],
  [
    "a client with another host's certificate",
    undefined,
    ["x.example"],
    legacy,
    "the peer's certificate is for DNS:x.example, not for 10.0.0.9 or dns.example",
  ],
  ["a legacy name in the subject", "cn.example", [], openssl, undefined],
] as const)("%s", async (_, host, hosts, rules, expected) => {
  const problem = await peerProblem(peer(hosts), host, rules, async () => "dns.example");
  if (expected instanceof RegExp) expect(problem).toMatch(expected);
  else expect(problem).toBe(expected);
});

test("limits the chain length to VERIFY_DEPTH", async () => {
  const at = (signers: number) => peerProblem(peer(["a"], signers), "a", { ...openssl, verifyDepth: 1 });
  expect(await at(2)).toBeUndefined(); // The last signer is the trusted root, so there is one intermediate.
  expect(await at(3)).toMatch(/^the peer's certificate chain has 2 intermediate certificates.*allows 1$/);
});
