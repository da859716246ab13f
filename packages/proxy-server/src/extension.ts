/** The interface between the proxy and the features that are not on the path of a request, such as certificates. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { SecureContext, SecureContextOptions, TLSSocket } from "node:tls";
import type { ServiceEndpoint } from "@mesolite/api";

/** The certificates of the HTTPS port. Both methods are called for each connection, so they must be cheap. */
export interface Certificates {
  /** Returns the certificate for a lowercase SNI name, or undefined to use the default certificate. */
  contextFor(serverName: string, connection: TLSSocket): SecureContext | undefined;
  /** Returns the default certificate. The proxy loads it again whenever this returns a different object. */
  defaultCertificate(): SecureContextOptions | undefined;
}

/** Handles `GET` on the admin port. If it throws, the client gets a 500 response. */
export type AdminHandler = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

/** `unavailable`: the proxy does not have the secret's users. `busy`: too many checks are waiting. */
export type PasswordResult = "accepted" | "rejected" | "unavailable" | "busy";

export interface ProxyExtension {
  readonly certificates?: Certificates;
  /**
   * Returns the response body for `/.well-known/acme-challenge/TOKEN`. It is called before routing and redirects. If it returns
   * undefined or throws, the request is routed as usual, so that an app can run its own ACME client.
   */
  readonly acmeChallenge?: (host: string, token: string) => Promise<string | undefined>;
  /** Checks an `Authorization` header, which is empty if the client sent none, against the users of a secret. */
  readonly checkPassword?: (secret: string, authorization: string, client: string) => PasswordResult | Promise<PasswordResult>;
  /** The keys are exact paths, such as `/traefik`. */
  readonly adminRoutes?: Readonly<Record<string, AdminHandler>>;
  /** Returns complete lines in the Prometheus text format, which are appended to `/metrics`. */
  readonly metrics?: () => string;
  /** Called after a service was added, changed or removed. */
  readonly onServiceChange?: (id: string) => void;
  /** Whether Marathon must wait before it stops a draining endpoint of a service. */
  readonly isBusy?: (id: string, endpoint: ServiceEndpoint) => boolean;
}
