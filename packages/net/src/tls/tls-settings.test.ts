import { expect, test } from "vitest";
import { tlsSettings } from "./tls-settings.ts";

const on = { LIBPROCESS_SSL_ENABLED: "1" };

test.each<[string, Record<string, string>, object]>([
  [
    "without variables, uses plain text and verifies https servers",
    {},
    { isEnabled: false, verifiesServers: true, verifiesAddresses: true, nameScheme: "openssl" },
  ],
  [
    "ENABLED uses Apache Mesos's defaults",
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
    "the newer variable name wins",
    { ...on, LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false", LIBPROCESS_SSL_VERIFY_CERT: "true" },
    { verifiesServers: false },
  ],
  ["the older variable name works on its own", { ...on, LIBPROCESS_SSL_VERIFY_CERT: "true" }, { verifiesServers: true }],
  [
    "REQUIRE_CERT applies in both directions",
    { ...on, LIBPROCESS_SSL_REQUIRE_CERT: "TRUE" },
    { verifiesServers: true, requiresCertificates: true },
  ],
  [
    "REQUIRE_CLIENT_CERT also verifies servers, whatever VERIFY_SERVER_CERT says",
    { ...on, LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true", LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" },
    { verifiesServers: true, requiresCertificates: true },
  ],
  [
    "SSL_… variables apply if ENABLED is set",
    { SSL_ENABLED: "true", SSL_KEY_FILE: "/k", SSL_CERT_FILE: "/c" },
    { isEnabled: true, keyFile: { option: "LIBPROCESS_SSL_KEY_FILE", path: "/k" } },
  ],
  [
    "SSL_… variables are ignored without ENABLED",
    { SSL_CERT_FILE: "/etc/ssl/all.pem" },
    { isEnabled: false, certFile: undefined },
  ],
  ["a certificate variable without a key is ignored", { ...on, SSL_CERT_FILE: "/etc/ssl/all.pem" }, { certFile: undefined }],
  ["a client tool's own CA", { MESOLITE_CA_FILE: "/ca" }, { caFile: { option: "MESOLITE_CA_FILE", path: "/ca" } }],
  [
    "an empty variable counts as unset",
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
