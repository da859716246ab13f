import type { RateLimiter } from "./access/rate-limiter.ts";
import type { DialTimeouts } from "./dialer.ts";
import type { ProxyExtension } from "./extension.ts";
import type { RouteTable } from "./routing/route-table.ts";
import type { Traffic } from "./traffic.ts";
import type { WebUiRelay } from "./web-ui-relay.ts";

/** Each limit is described by its flag. */
export interface Limits extends DialTimeouts {
  readonly headerTimeoutMs: number;
  readonly keepAliveTimeoutMs: number;
  readonly stallTimeoutMs: number;
  readonly tunnelTimeoutMs: number;
  readonly udpTimeoutMs: number;
  readonly maxUdpSessions: number;
  readonly maxConnections: number;
  readonly maxConnectionsPerClient: number;
}

/** The state that all connections of a proxy share. */
export interface ProxyContext {
  readonly webUi?: WebUiRelay | undefined;
  readonly limits: Limits;
  readonly routes: RouteTable;
  readonly rateLimiter: RateLimiter;
  readonly extensions: readonly ProxyExtension[];
  /** Undefined without HTTPS. */
  httpsPort: number | undefined;
  isStopping: boolean;
  /** Whether HTTP/1.1 connections close after their next response, because the proxy is stopping or has been replaced. */
  isDraining: boolean;
  /** HTTP requests in flight, including upgraded ones. */
  requests: number;
  /** Whether the routes have been loaded, from Marathon or from the work directory. */
  hasRoutes(): boolean;
  /** Adds finished traffic to the access log and the metrics. */
  record(traffic: Traffic): void;
}
