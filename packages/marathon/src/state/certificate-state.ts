import type { Certificate } from "@mesolite/api";
import type { AcmeAccount, AcmeHost } from "../model/acme-records.ts";

export interface CertificateState {
  /** Increases whenever a secret or an ACME record changes, so that the server process checks the certificates again. */
  revision: number;
  acmeAccount: AcmeAccount | undefined;
  /** Keyed by host. */
  readonly acmeHosts: Map<string, AcmeHost>;
  /**
   * The certificates that routes use, keyed by {@link certificateId}. The server process reports them, because only it can decrypt
   * and parse a certificate. They are not stored.
   */
  readonly statuses: Map<string, Certificate>;
  /** The errors in the secrets of `basicAuth`, keyed by secret name. The server process reports them. */
  passwordProblems: ReadonlyMap<string, string>;
}

export function newCertificateState(acmeAccount: AcmeAccount | undefined, hosts: readonly AcmeHost[]): CertificateState {
  return {
    revision: 0,
    acmeAccount,
    acmeHosts: new Map(hosts.map((record) => [record.host, record])),
    statuses: new Map(),
    passwordProblems: new Map(),
  };
}

/** Identifies a host together with the source of its certificate. */
export function certificateId({ host, secret }: Pick<Certificate, "host" | "secret">): string {
  return secret === undefined ? host : `${host} ${secret}`;
}
