import { TlsProblem } from "./tls-problem.ts";

const untrusted =
  "the peer's certificate is not signed by a trusted CA: set LIBPROCESS_SSL_CA_FILE (MESOLITE_CA_FILE for the CLI) to the CA certificate";
const noCertificate = "the peer requires a client certificate: set LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE";
const nothingInCommon = "the two sides have no TLS version or cipher in common";

/** Messages by OpenSSL or Node error code. */
const messages: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "the peer's certificate has expired, or this machine's clock is ahead",
  CERT_NOT_YET_VALID: "the peer's certificate is not valid yet, or this machine's clock is behind",
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
  CERT_SIGNATURE_FAILURE: untrusted,
  INVALID_PURPOSE:
    "the peer's certificate has the wrong key usage: servers need a server certificate, and clients a client certificate",
  ERR_SSL_WRONG_VERSION_NUMBER: "the peer does not use TLS",
  ERR_SSL_PACKET_LENGTH_TOO_LONG: "the peer does not use TLS",
  ERR_SSL_HTTP_REQUEST: "the peer does not use TLS",
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: noCertificate,
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: "the peer sent no certificate, but LIBPROCESS_SSL_REQUIRE_CLIENT_CERT requires one",
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: "the peer does not trust the CA that signed our certificate",
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN: "the peer rejected our certificate",
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: "the peer rejected our certificate",
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: "the peer reports that our certificate has expired, or the peer's clock is ahead",
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE: nothingInCommon,
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: nothingInCommon,
  ERR_SSL_UNSUPPORTED_PROTOCOL: nothingInCommon,
  ERR_SSL_NO_SHARED_CIPHER: nothingInCommon,
  ERR_TLS_HANDSHAKE_TIMEOUT: "the TLS handshake timed out",
};

/** Converts a TLS handshake error to a TlsProblem with a readable message. Other errors are returned unchanged. */
export function describeTlsError(error: Error): Error {
  const { code } = error as NodeJS.ErrnoException;
  const message = code === undefined ? undefined : messages[code];
  if (message !== undefined) return new TlsProblem(message);
  return code?.startsWith("ERR_SSL_") ? new TlsProblem(`TLS protocol error (${code})`) : error;
}
