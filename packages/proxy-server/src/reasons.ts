/** Why the proxy itself has rejected or ended a request. The texts are sent to clients, so they contain no addresses. */

export const reasonHeader = "Mesolite-Proxy-Error";

interface ReasonText {
  readonly status: number;
  readonly text: string;
  /** Advice for the operator. `APP` stands for the ID of the service. */
  readonly advice?: string;
}

const checkLogs = "run `mesolite logs APP`";

export const reasons = {
  bad_request: { status: 400, text: "The request is not valid HTTP." },
  ambiguous_path: { status: 400, text: "The path contains a . or .. segment, or matches another route once it is normalized." },
  no_route: {
    status: 404,
    text: "No route matches this host and path.",
    advice: "run `mesolite services` to list the routes, and check the proxy's --group",
  },
  client_timeout: { status: 408, text: "The client stopped sending or receiving data." },
  client_limit: { status: 429, text: "This client has too many connections or requests in flight." },
  headers_too_large: { status: 431, text: "The request headers are too large." },
  /** The client is gone, so the status appears only in the log. The number is the one that nginx uses. */
  client_closed: { status: 499, text: "The client closed the connection." },
  connect_failed: {
    status: 502,
    text: "No instance of the service accepted a connection.",
    advice: "run `mesolite explain APP`, and check that the app listens on its assigned port",
  },
  instance_closed: {
    status: 502,
    text: "The instance closed the connection before its response was complete.",
    advice: checkLogs,
  },
  invalid_response: { status: 502, text: "The response of the instance is not valid HTTP/1.1.", advice: checkLogs },
  no_instances: { status: 503, text: "The service has no healthy, ready instance.", advice: "run `mesolite explain APP`" },
  routes_not_loaded: {
    status: 503,
    text: "The proxy has not received its routes from Marathon yet.",
    advice: "run `mesolite doctor`, and check the proxy's --marathon",
  },
  overloaded: {
    status: 503,
    text: "Too many requests are in flight.",
    advice: "run `mesolite explain APP`, and add instances or raise the proxy's --max_connections",
  },
  instance_timeout: { status: 504, text: "The instance stopped responding.", advice: checkLogs },
} as const satisfies Record<string, ReasonText>;

export type Reason = keyof typeof reasons;

export function reasonBody(reason: Reason, serviceId = "APP"): string {
  const { status, text, advice }: ReasonText = reasons[reason];
  return `${status} ${reason}: ${text}\n${advice === undefined ? "" : `Operator: ${advice.replace("APP", serviceId)}.\n`}`;
}
