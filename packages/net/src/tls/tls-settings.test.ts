import { expect, test } from "vitest";
import { tlsSettings } from "./tls-settings.ts";

const on = { LIBPROCESS_SSL_ENABLED: "1" };

test.each<[string, Record<string, string>, object]>([
  [
    "nothing is a person's program: plain, and careful with https",
    {},
    { isEnabled: false, verifiesServers: true, verifiesAddresses: true, nameScheme: "openssl" },
  ],
  [
    "ENABLED has the original's defaults",
    on,
    {
      isEnabled: true,
      verifiesServers: false,
      verifiesAddresses: false,
      nameScheme: "legacy",
      verifyDepth: 4,
      requiresCertificates: false,
      supportsDowngrade: false,
    },
  ],
  [
    "the newer name of two wins",
    { ...on, LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false", LIBPROCESS_SSL_VERIFY_CERT: "true" },
    { verifiesServers: false },
  ],
  ["the older one counts alone", { ...on, LIBPROCESS_SSL_VERIFY_CERT: "true" }, { verifiesServers: true }],
  [
    "REQUIRE_CERT is for both directions",
    { ...on, LIBPROCESS_SSL_REQUIRE_CERT: "TRUE" },
    { verifiesServers: true, requiresCertificates: true },
  ],
  [
    "REQUIRE_CLIENT_CERT also verifies servers, whatever VERIFY_SERVER_CERT says",
    { ...on, LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true", LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" },
    { verifiesServers: true, requiresCertificates: true },
  ],
  [
    "SSL_… counts where it says ENABLED",
    { SSL_ENABLED: "true", SSL_KEY_FILE: "/k", SSL_CERT_FILE: "/c" },
    { isEnabled: true, keyFile: { option: "LIBPROCESS_SSL_KEY_FILE", path: "/k" } },
  ],
  [
    "and means another program where it does not",
    { SSL_CERT_FILE: "/etc/ssl/all.pem" },
    { isEnabled: false, certFile: undefined },
  ],
  ["nor is a certificate without a key ours", { ...on, SSL_CERT_FILE: "/etc/ssl/all.pem" }, { certFile: undefined }],
  ["a person's authority", { MESOLITE_CA_FILE: "/ca" }, { caFile: { option: "MESOLITE_CA_FILE", path: "/ca" } }],
  [
    "an empty variable is none",
    { LIBPROCESS_SSL_ENABLED: "", LIBPROCESS_SSL_CA_FILE: "" },
    { isEnabled: false, caFile: undefined },
  ],
  [
    "versions",
    { ...on, LIBPROCESS_SSL_ENABLE_TLS_V1_0: "1", LIBPROCESS_SSL_ENABLE_TLS_V1_3: "0" },
    { versions: ["TLSv1", "TLSv1.2"] },
  ],
  ["no downgrade without TLS", { LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "1" }, { supportsDowngrade: false }],
])("%s", (_, env, expected) => {
  const settings = tlsSettings(env);
  expect(settings.ok && settings.value).toMatchObject(expected);
});

test.each<[Record<string, string>, RegExp]>([
  [{ LIBPROCESS_SSL_ENABLED: "yes" }, /^LIBPROCESS_SSL_ENABLED=yes: expected true or false$/],
  [{ ...on, LIBPROCESS_SSL_VERIFY_DEPTH: "deep" }, /^LIBPROCESS_SSL_VERIFY_DEPTH=deep: expected a non-negative number/],
  [{ ...on, LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME: "none" }, /expected legacy or openssl/],
  [{ ...on, LIBPROCESS_SSL_ENABLE_SSL_V3: "1" }, /SSL 3/],
  [{ ...on, LIBPROCESS_SSL_ENABLE_TLS_V1_2: "0", LIBPROCESS_SSL_ENABLE_TLS_V1_3: "0" }, /enable at least one TLS version/],
  [{ LIBPROCESS_SSL_CERT_FILE: "/c" }, /^LIBPROCESS_SSL_KEY_FILE is required/],
  [{ ...on, LIBPROCESS_SSL_KEY_FILE: "/k" }, /^LIBPROCESS_SSL_CERT_FILE is required/],
])("rejects %j and names the variable", (env, message) => {
  const settings = tlsSettings(env);
  expect(settings.ok ? "" : settings.error).toMatch(message);
});
