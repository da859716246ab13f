import type { Result } from "@mesolite/base";
import type { ZooKeeperError } from "../errors.ts";
import type { Frame } from "../jute/frame-splitter.ts";
import type { SessionKey } from "../protocol/handshake.ts";
import type { Answer, Operation } from "../protocol/operation.ts";
import type { WatchEvent } from "../protocol/watch-event.ts";
import type { SaslAnswer } from "../sasl/digest-md5.ts";
import type { ServerAddress } from "./server-list.ts";

/** The session state that the client's user sees. Times are in milliseconds on the monotonic clock. */
export type SessionState =
  /** No server has established the session yet. */
  | { readonly kind: "connecting" }
  /**
   * The client is connected to a server. If the session was at risk when the client connected (see `atRisk`), this state is
   * reported a second time once the session is confirmed to be alive.
   */
  | { readonly kind: "connected"; readonly session: SessionKey; readonly timeoutMs: number; readonly server: ServerAddress }
  /**
   * No server is connected. The session and its ephemeral nodes are guaranteed to exist until `safeUntilMs`. After that
   * (`atRisk`), other clients may see them disappear at any moment.
   */
  | { readonly kind: "suspended"; readonly safeUntilMs: number; readonly atRisk: boolean; readonly cause: string }
  /** The session's ephemeral nodes are gone. This is final: create a new client for a new session. */
  | { readonly kind: "expired" }
  /**
   * The server rejected the client's credentials. This is final. `why` is a phrase that follows the words "the server" in the
   * error message.
   */
  | { readonly kind: "authFailed"; readonly why: string }
  | { readonly kind: "closed" };

export interface Request {
  /** The ID that the client assigned to the request. */
  readonly id: number;
  readonly operation: Operation;
  /** The watch to set when the read succeeds. */
  readonly watchId: number | undefined;
  /** The time at which the request fails if it has no response. */
  readonly deadlineMs: number;
  /** With "fail", the request may only be sent on the connection that was up when it was submitted. */
  readonly onConnectionLoss: "wait" | "fail";
}

export type SessionEvent =
  | { readonly kind: "started" }
  | { readonly kind: "connectionOpened" }
  | { readonly kind: "connectionClosed"; readonly cause: string }
  | { readonly kind: "frameReceived"; readonly frame: Frame }
  | { readonly kind: "submitted"; readonly request: Request }
  /** The credential lasts for the session and is resent on every new connection. */
  | { readonly kind: "authAdded"; readonly id: number; readonly scheme: string; readonly auth: Uint8Array }
  /** Replaces the identities of the previous such event. The current connection keeps those too. */
  | { readonly kind: "digestsChanged"; readonly digests: readonly string[] }
  /** With `endSession`, the server closes the session now. Otherwise it remains until it expires or another client resumes it. */
  | { readonly kind: "closeAsked"; readonly endSession: boolean }
  /** The servers for future connections. The list is not empty. */
  | { readonly kind: "serversChanged"; readonly servers: readonly ServerAddress[] }
  /** The time `wakeAtMs` has been reached. */
  | { readonly kind: "woke" };

export type SessionEffect =
  | { readonly kind: "connect"; readonly server: ServerAddress }
  | { readonly kind: "disconnect" }
  | { readonly kind: "send"; readonly bytes: Uint8Array }
  | { readonly kind: "answer"; readonly id: number; readonly answer: Answer }
  | { readonly kind: "fail"; readonly id: number; readonly error: ZooKeeperError }
  | { readonly kind: "fireWatches"; readonly ids: readonly number[]; readonly event: WatchEvent }
  | { readonly kind: "changeState"; readonly state: SessionState }
  /** A leader that depends on this session must step down now. */
  | { readonly kind: "reportRisk" };

export interface SessionConfig {
  readonly servers: readonly ServerAddress[];
  /** The requested timeout, which the server clamps to its own limits. */
  readonly timeoutMs: number;
  /** An existing session to resume instead of creating a new one. */
  readonly resume: SessionKey | undefined;
  /** The maximum number of queued and in-flight requests. Further ones fail with "QueueFull". */
  readonly maxRequests: number;
  /** The maximum total frame size of those requests. */
  readonly maxQueuedBytes: number;
  /** The maximum number of requests in flight. */
  readonly maxInFlight: number;
  readonly maxWatches: number;
  /** If false, the end of the session fires no watch. */
  readonly reportsLostWatches?: boolean | undefined;
  readonly maxRequestBytes: number;
  /** Responds to the SASL challenge at the start of each connection. If absent, SASL is not used. */
  readonly sasl?: ((challenge: string) => Result<SaslAnswer>) | undefined;
  /** Seeds the server order and the retry jitter. */
  readonly seed: number;
}
