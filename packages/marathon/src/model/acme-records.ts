/** The stored ACME records. They are separate from secrets, so no app can mount them and no client can set them. */
import type { StoredSecret } from "./stored-secret.ts";

/** A value that the server process has encrypted. */
export type Encrypted = Pick<StoredSecret, "sealed" | "keyId">;

export interface AcmeAccount {
  /** The private key of the account. It is used for every ACME directory. */
  readonly key: Encrypted;
  /** The times of recent orders, which count towards the CA's rate limit. */
  readonly orderTimesMs: readonly number[];
}

export interface AcmeHost {
  readonly host: string;
  readonly certificate?: AcmeCertificate | undefined;
  /** The order in progress. It is stored before the CA can issue a certificate, so that a new leader resumes it. */
  readonly order?: { readonly directory: string; readonly url: string; readonly key: Encrypted } | undefined;
  /** Present if the last attempt failed. */
  readonly failure?: AcmeFailure | undefined;
}

export interface AcmeCertificate {
  /** The URL of the ACME directory that issued the certificate. */
  readonly directory: string;
  /** The chain and the private key. */
  readonly pem: Encrypted;
  readonly renewAtMs: number;
  readonly expiresAtMs: number;
}

export interface AcmeFailure {
  readonly directory: string;
  readonly message: string;
  /** The number of consecutive failures. */
  readonly count: number;
  readonly retryAtMs: number;
  /** For a wildcard, identifies the DNS settings that failed. */
  readonly dnsDigest?: string | undefined;
}

/** A `host` change without a `record` deletes the record. */
export type AcmeChange =
  | { readonly kind: "account"; readonly account: AcmeAccount }
  | { readonly kind: "host"; readonly host: string; readonly record: AcmeHost | undefined };
