/** The settings of a route that have the same form in `expose` and in the services that proxies follow. */
import { text } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, integer, number, object, record, string, union } from "./schema.ts";

const addressRange = string().max(64);
const headerName = string().max(128);

export const routeSettings = {
  allow: array(addressRange, "The IP addresses and CIDR ranges of the only clients that are served.")
    .max(200)
    .optional("all clients"),
  basicAuth: object(
    {
      secret: text("The name of a stored secret with one `USER:PASSWORD` or `htpasswd` line for each user."),
      realm: text("The name that browsers show in the password prompt.").max(100).optional("`Restricted`"),
    },
    "Requires a user name and a password.",
  ).optional(),
  forwardAuth: object(
    {
      app: text("The ID of the app or pod that decides. A relative ID starts at the group of this app.").max(1024),
      port: union([string(), integer().min(0)], "The name or the index of its port.").optional("the first port"),
      path: text("The path and the query that the proxy requests, such as `/api/verify`.").max(1024),
      copyHeaders: array(headerName, "The headers of a 2xx response that replace those of the request, such as `Remote-User`.")
        .max(32)
        .optional(),
    },
    "Sends the headers of each request to another app first. Unless its status is 2xx, the client gets that response.",
  ).optional(),
  timeoutSeconds: integer("How long a request, a WebSocket or a TCP connection may pass no data.")
    .min(1)
    .max(7 * 86_400)
    .optional("the proxy's timeouts"),
  maxBodyMiB: number("The maximum size of a request body.").min(0).optional("no limit"),
  rateLimit: object(
    {
      requests: integer("The number of requests that a client can send in one period, also as a burst.").min(1),
      perSeconds: integer("The length of the period.").min(1).max(86_400).optional("`1`"),
    },
    "Limits the requests of each client address on each proxy.",
  ).optional(),
  protocol: enumOf(
    ["http", "https", "h2c", "h2", "grpc"],
    "The protocol of the instances. `h2` is HTTP/2 with TLS. `h2c` and `grpc` are HTTP/2 without TLS.",
  ).optional("`http`"),
  verifyInstances: object(
    {
      serverName: text("The name that the certificates must contain.").max(253),
      ca: text("The certificate of the CA in PEM format.").max(16_384).optional("the public CAs"),
    },
    "How the proxy verifies the certificates of instances with the protocol `https` or `h2`.",
  ).optional("no verification"),
  rewriteLocation: boolean("Whether `stripPrefix` adds the prefix to the app's redirects on the same host.").optional(
    "unless the target is the route of another app",
  ),
  compress: boolean("Whether the proxy compresses text responses with Brotli or gzip.").optional("`false`"),
  responseHeaders: record(
    string().max(4096),
    "Headers that replace those of each response. An empty value removes the header.",
  ).optional(),
  maintenance: union(
    [
      boolean(),
      object({
        html: text("The page.").max(32_768).optional("a short notice"),
        except: array(addressRange, "The IP addresses and CIDR ranges of the clients that still reach the app.")
          .max(200)
          .optional(),
      }),
    ],
    "Whether the proxy responds with status 503 and a maintenance page.",
  ).optional("`false`"),
};

export type RouteSettings = { readonly [Name in keyof typeof routeSettings]?: Infer<(typeof routeSettings)[Name]> | undefined };

export const routeSettingNames = Object.keys(routeSettings) as readonly (keyof RouteSettings)[];

/** The settings that decide who reaches an app. */
export const accessRuleNames = ["allow", "basicAuth", "forwardAuth"] as const;

export function hasAccessRule(settings: RouteSettings): boolean {
  return accessRuleNames.some((name) => settings[name]);
}
