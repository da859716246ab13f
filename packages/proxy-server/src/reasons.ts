/** Why the proxy itself has rejected or ended a request. The texts are sent to clients, so they contain no internal address or ID. */

export const reasonHeader = "Mesolite-Proxy-Error";

interface ReasonText {
  readonly status: number;
  readonly text: string;
  /** Advice for the operator. */
  readonly advice?: string;
}

const checkLogs = "run `mesolite logs APP`";

export const reasons = {
  bad_request: { status: 400, text: "The request is not valid HTTP." },
  ambiguous_path: { status: 400, text: "The path contains a . or .. segment, or matches another route once it is normalized." },
  login_required: { status: 401, text: "This site requires a valid user name and password." },
  address_denied: { status: 403, text: "This site is not available from your address, CLIENT." },
  no_route: {
    status: 404,
    text: "No route matches this host and path.",
    advice: "run `mesolite services` to list the routes, and check the proxy's --group",
  },
  client_timeout: { status: 408, text: "The client stopped sending or receiving data." },
  body_too_large: { status: 413, text: "The request body is too large." },
  rate_limited: { status: 429, text: "This client has sent too many requests." },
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
  invalid_response: {
    status: 502,
    text: "The response of the instance is not valid HTTP.",
    advice: `check the route's \`protocol\`, and ${checkLogs}`,
  },
  instance_tls: {
    status: 502,
    text: "The TLS handshake with the instance failed.",
    advice: "check the route's `protocol` and `verifyInstances`",
  },
  maintenance: { status: 503, text: "This site is down for maintenance." },
  auth_unavailable: { status: 503, text: "The proxy cannot check who may use this site.", advice: "run `mesolite explain APP`" },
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
  instance_timeout: {
    status: 504,
    text: "The instance stopped responding.",
    advice: `${checkLogs}, or raise the route's \`timeoutSeconds\``,
  },
} as const satisfies Record<string, ReasonText>;

export type Reason = keyof typeof reasons;

export function reasonBody(reason: Reason, client = ""): string {
  const { status, text, advice }: ReasonText = reasons[reason];
  return `${status} ${reason}: ${text.replace("CLIENT", client)}\n${advice === undefined ? "" : `Operator: ${advice}.\n`}`;
}
