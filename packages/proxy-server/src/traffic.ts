import type { Reason } from "./reasons.ts";
import type { Claim, Instance } from "./routing/balancer.ts";

/** The record of one request, TCP connection or UDP session, for the access log and the metrics. It is filled in incrementally. */
export class Traffic {
  readonly startMs = performance.now();
  client: string;
  /** `HTTP/1.0`, `HTTP/1.1`, `HTTP/2`, `TCP` or `UDP`. */
  readonly protocol: string;
  method = "";
  host = "";
  /** Without the query, which may contain secrets. */
  path = "";
  /** 0 if no response was started. */
  status = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** The primary claim of the route that matched. */
  route: Claim | undefined;
  /** The last instance that was tried. */
  instance: Instance | undefined;
  attempts = 0;
  isLongLived = false;
  reason: Reason | undefined;
  /** The last error of a connection to an instance. It is never sent to the client. */
  error: string | undefined;

  constructor(client: string, protocol: string) {
    this.client = client;
    this.protocol = protocol;
  }

  /** The service and route that the traffic is attributed to. */
  get claim(): Claim | undefined {
    return this.instance?.claim ?? this.route;
  }
}
