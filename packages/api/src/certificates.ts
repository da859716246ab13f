/** The schemas for the TLS certificates of routes. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, object, string } from "./schema.ts";

export const certificateSchema = object(
  {
    host: string("The host of the routes that use the certificate."),
    secret: string("The secret that contains the certificate. Absent if Marathon orders the certificate by ACME.").optional(),
    services: array(string(), "The apps and pods that use the certificate."),
    status: enumOf(
      ["valid", "pending", "expired", "failed"],
      "`pending`: Marathon is ordering the first certificate. `failed`: there is no usable certificate. A `valid` certificate can also have a `problem`, such as a failed renewal.",
    ),
    problem: string("What is wrong, and how to fix it.").optional(),
    issuer: string("The name of the certificate authority.").optional(),
    expiresAt: timestamp("The time at which the certificate expires.").optional(),
    nextOrderAt: timestamp("The time of the next ACME order, which is a renewal or a retry.").optional(),
  },
  "The state of the certificate of a host, without its key.",
).named("Certificate");

export const certificateListSchema = object(
  { certificates: array(certificateSchema, "The certificates, sorted by host.") },
  "A list of certificates.",
).named("CertificateList");

const certificateKey = object(
  {
    id: string("`secret:NAME`, `acme:HOST`, or `users:NAME` for the secret of a `basicAuth`."),
    hosts: array(string(), "The hosts to serve the certificate for."),
    pem: string(
      "The certificate chain and the private key. If it is absent, the proxy keeps the value that it has for this ID.",
    ).optional(),
    users: string("The users of a `basicAuth`, as `USER:HASH` lines. If it is absent, the proxy keeps its value.").optional(),
    acmeThumbprint: string(
      "The thumbprint of the ACME account. The proxy responds to HTTP-01 challenges for `hosts` with `TOKEN.THUMBPRINT`.",
    ).optional(),
  },
  "A certificate with its private key.",
).named("CertificateKey");

export const certificateKeysSchema = object(
  {
    cursor: string("The value of `after` for the next request."),
    isReset: boolean("Whether this page and the following ones replace all certificates that the proxy has."),
    hasMore: boolean("Whether another page follows."),
    changed: array(certificateKey, "New and changed certificates."),
    removed: array(string(), "The IDs of certificates that are no longer used."),
  },
  "A page of changes to the certificates that proxies serve.",
).named("CertificateKeys");

export type Certificate = Infer<typeof certificateSchema>;
export type CertificateList = Infer<typeof certificateListSchema>;
export type CertificateKey = Infer<typeof certificateKey>;
export type CertificateKeys = Infer<typeof certificateKeysSchema>;
