import type { ConnectionOptions } from "node:tls";
import type { Acl } from "../protocol/acl.ts";
import { serverFrameLimitBytes, type CreateMode } from "../protocol/numbers.ts";
import type { SessionKey } from "../protocol/handshake.ts";
import type { SaslLogin } from "../sasl/digest-md5.ts";
import type { WatchEvent } from "../protocol/watch-event.ts";

export interface ZooKeeperOptions {
  /** The requested timeout. By default, the server clamps it to between 2 and 20 ticks. Default 10,000. */
  readonly sessionTimeoutMs?: number;
  /** The timeout for requests that do not set their own. Defaults to the requested session timeout. */
  readonly requestTimeoutMs?: number;
  /** Resumes an earlier client's session with its ephemeral nodes. That client's watches are not restored. */
  readonly resume?: SessionKey;
  /** The maximum number of pending requests. Default 10,000. */
  readonly maxRequests?: number;
  /** Default 64 MiB. */
  readonly maxQueuedBytes?: number;
  /**
   * The maximum number of requests in flight. Fewer are sent to a slow server. Default 1000, which is the point at which a server
   * begins to throttle clients (globalOutstandingLimit).
   */
  readonly maxInFlight?: number;
  /** Default 100,000. */
  readonly maxWatches?: number;
  /**
   * Whether watchers are called with "lost" when the session ends. With tens of thousands of watches, these calls block the event
   * loop. Default true.
   */
  readonly reportsLostWatches?: boolean;
  /** Set this to the servers' jute.maxbuffer if that differs from the default of 1,048,575. */
  readonly maxRequestBytes?: number;
  /**
   * The maximum size of a response. A larger one fails its request with "FrameTooLarge". Default 4 MiB, because a child list can
   * be larger than the size limit for requests.
   */
  readonly maxReplyBytes?: number;
  /**
   * Returns the current digest identities as `user:password`, and is called before each request. Unless the list is empty, the
   * session has all of them, and `creatorAcl` stands for the first one only, because a connection cannot lose an old identity.
   */
  readonly digests?: (() => readonly string[]) | undefined;
  /** Authenticates with SASL DIGEST-MD5, as `sasl:USER` in ACLs. The servers need a DigestLoginModule in their jaas.conf. */
  readonly sasl?: SaslLogin | undefined;
  /**
   * Enables TLS, for the servers' secureClientPort. Called for each connection, so that renewed certificates are picked up. `{}`
   * uses Node's default CAs.
   */
  readonly tls?: (() => TlsMaterial) | undefined;
  /** A monotonic clock in milliseconds. Default `performance.now()`. */
  readonly monotonicMs?: () => number;
  /** Seeds the order in which servers are tried. Random by default. */
  readonly seed?: number;
}

/** PEM data. A server's certificate must be signed by one of `ca` and match the host used to connect. */
export type TlsMaterial = Pick<ConnectionOptions, "ca" | "cert" | "key">;

export interface RequestOptions {
  /**
   * On timeout, the request fails with "NotSent" if it has not been sent, otherwise with "OutcomeUnknown" (writes) or
   * "ConnectionLoss" (reads).
   */
  readonly timeoutMs?: number;
  /**
   * What happens to a request while there is no connection. With "wait" (the default), the request waits for a connection. With
   * "fail", the request fails with "NotSent". It also fails if the connection is lost before the request is sent. Use "fail" if
   * the request must not be applied when an earlier request has been lost.
   */
  readonly onConnectionLoss?: "wait" | "fail";
}

export interface ReadOptions extends RequestOptions {
  /**
   * Called at most once: on the next change to the data that was read, or with "lost" when the session ends. Not called if the
   * read fails.
   */
  readonly watch?: (event: WatchEvent) => void;
}

export interface CreateOptions extends RequestOptions {
  /** Default "persistent". */
  readonly mode?: CreateMode;
  /** Defaults to an open ACL, which allows everything. */
  readonly acl?: readonly Acl[];
}

/** One change in a `multi`. Without `version`, any version matches. */
export type ChangeRequest =
  | {
      readonly kind: "create";
      readonly path: string;
      readonly data?: Uint8Array;
      readonly acl?: readonly Acl[];
      readonly mode?: CreateMode;
    }
  | { readonly kind: "delete"; readonly path: string; readonly version?: number }
  | { readonly kind: "setData"; readonly path: string; readonly data: Uint8Array; readonly version?: number }
  | { readonly kind: "check"; readonly path: string; readonly version?: number };

/** Fills in the default of every option. */
export function withDefaults(options: ZooKeeperOptions) {
  const sessionTimeoutMs = options.sessionTimeoutMs ?? 10_000;
  return {
    sessionTimeoutMs,
    requestTimeoutMs: options.requestTimeoutMs ?? sessionTimeoutMs,
    resume: options.resume,
    maxRequests: options.maxRequests ?? 10_000,
    maxQueuedBytes: options.maxQueuedBytes ?? 64 * 1024 * 1024,
    maxInFlight: options.maxInFlight ?? 1000,
    maxWatches: options.maxWatches ?? 100_000,
    reportsLostWatches: options.reportsLostWatches,
    maxRequestBytes: options.maxRequestBytes ?? serverFrameLimitBytes,
    maxReplyBytes: options.maxReplyBytes ?? 4 * 1024 * 1024,
    sasl: options.sasl,
    tls: options.tls,
    monotonicMs: options.monotonicMs ?? (() => performance.now()),
    seed: options.seed ?? Math.floor(Math.random() * 0x1_0000_0000),
  };
}
