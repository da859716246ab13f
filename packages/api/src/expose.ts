/** The fields of apps and pods that control how clients reach them. `services.ts` has the result that Marathon derives from them. */
import { anyCase, natural, port, text } from "./definition-parts.ts";
import { routeSettings } from "./route-settings.ts";
import { array, boolean, enumOf, type Infer, integer, object, string, union } from "./schema.ts";

/** The proxy group of an `expose` entry that names none, and of a proxy without `--group`. */
export const defaultProxyGroup = "external";

export const defaultDrainSeconds = 30;

const exposure = object(
  {
    host: text(
      "The host name that clients request, such as `shop.example.com`. `*.example.com` matches its direct subdomains, and `*` matches every host.",
    ).optional(),
    path: text("The path prefix that clients request. It matches whole segments.").max(1024).optional("`/`"),
    port: union([string(), integer().min(0)], "The name or the index of the port that receives the traffic.").optional(
      "the first port with the protocol",
    ),
    tls: union(
      [
        enumOf(["acme"]),
        object({
          secret: text("The name of a stored secret that contains the certificate chain and the private key in PEM format."),
        }),
      ],
      'The certificate for `host`. With "acme", Marathon orders and renews it.',
    ).optional("no certificate"),
    stripPrefix: boolean("Whether the proxy removes `path` from the requests that it forwards.").optional("`false`"),
    sticky: boolean("Whether a cookie keeps each client on one instance.").optional("`false`"),
    redirectToHttps: boolean("Whether the proxy redirects plain HTTP requests to HTTPS.").optional("`true` if `tls` is set"),
    hsts: boolean("Whether HTTPS responses have a `Strict-Transport-Security` header.").optional("`false`"),
    redirectFrom: array(string().max(253), "Other host names that redirect to `host`, such as `www.example.com`.")
      .max(20)
      .optional(),
    ...routeSettings,
    group: text("The group of proxies that serves this entry.").max(63).optional(`\`${defaultProxyGroup}\``),
    listenPort: port("A port that the proxies open for this entry alone.").min(1).optional(),
    listen: text(
      "Like `listenPort`, but also for UDP, a range or one address: `[ADDRESS:]PORT[-PORT][/udp]`. A range leads to consecutive ports of a container on the cluster network, starting at `port`.",
    )
      .max(64)
      .optional(),
    direct: boolean(
      "Whether the container engine opens `listen` on each instance's agent, instead of the proxies, so that the app sees the addresses of its clients. An agent then runs one instance, and a change restarts the tasks.",
    ).optional("`false`"),
    mode: enumOf(["tcp", "http"], "Whether `listenPort` balances connections or HTTP requests.", anyCase).optional("`tcp`"),
  },
  "A route through the proxies to one port. Set one of `host`, `listenPort` and `listen`.",
).named("Exposure");

export const expose = union(
  [exposure, array(exposure).max(100)],
  "The routes through the proxies, as one object or a list. A change does not restart the tasks. To remove all routes in an update, use `[]`. Mesolite only.",
).optional();

export const drainSeconds = natural(
  "How long Marathon waits at most for the requests and connections of an instance to finish before it kills the instance. A change does not restart the tasks. Mesolite only.",
)
  .max(24 * 3600)
  .optional(String(defaultDrainSeconds));

export const clusterPort = port(
  "A fixed port at which every task and machine in the cluster reaches this port, under the DNS name of the service. A change does not restart the tasks. Mesolite only.",
)
  .min(1)
  .optional();

export type Exposure = Infer<typeof exposure>;
