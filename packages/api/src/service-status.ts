/**
 * What operators see of a service: its addresses, and why it receives no traffic. Like a diagnosis, a problem has a code, its
 * parameters, and an English `text`.
 */
import { textSchema as text } from "./explain-fields.ts";
import { accessRuleNames } from "./route-settings.ts";
import { array, boolean, enumOf, type Infer, integer, literal, object, record, string, union } from "./schema.ts";
import { appServiceSchema, portFailureReasons, requestFailureFields } from "./services.ts";

export const serviceAddressSchema = object(
  {
    kind: enumOf(
      ["url", "tcp", "udp", "dns"],
      "`url`: an HTTP or HTTPS URL that the proxies serve. `tcp`, `udp`: a port or range of a proxy. `dns`: a name or virtual IP address inside the cluster.",
    ),
    address: string("The address, such as `http://shop.localhost:8000` or `db.shop.mesolite.internal:5432`."),
    portIndex: integer("The index in the service's `ports`. Absent for a DNS name without a port.").optional(),
    allPorts: boolean("True for a name at which the members of the service's networks reach every TCP and UDP port.").optional(),
    isolated: boolean("Present with `allPorts`. If false, tasks outside the service's networks can reach it too.").optional(),
    loopback: boolean("True if only programs on the proxies' machines can reach the address.").optional(),
    access: array(enumOf(accessRuleNames), "The access rules that clients must pass.").optional(),
    redirectsTo: string("The host to which the address redirects.").optional(),
    unserved: boolean(
      "True if no connected proxy serves the address. It then lacks the proxy's port, and has `*` in place of the proxy's host.",
    ).optional(),
  },
  "An address at which clients reach a service.",
).named("ServiceAddress");

/** The parameters of a load balancer label that does not have the effect that it has in marathon-lb or DC/OS. */
export const labelIssueFields = {
  label: string("The name of the label."),
  reason: enumOf(
    [
      "rawTemplate",
      "unsupported",
      "invalidValue",
      "noSuchPort",
      "noGroup",
      "noHost",
      "tooManyRoutes",
      "restrictsPort",
      "restrictsListener",
      "bypassesRule",
    ],
    "Why the label has no effect. `restrictsPort`: the label restricts access, so the proxies do not serve the port. `restrictsListener`: the proxies serve the port's hosts, but not its service port. `bypassesRule`: the host or service port would lead around an access rule of `expose`.",
  ),
};

export const serviceProblemSchema = union(
  [
    object(
      { code: literal("noProxy"), groups: array(string(), "The proxy groups."), text },
      "No connected proxy serves any of the groups of a route or listener.",
    ),
    object(
      { code: literal("noHttpsPort"), host: string("The host of the route."), text },
      "A route needs HTTPS, but none of its proxies has an HTTPS port.",
    ),
    object({ code: literal("noDnsServer"), text }, "The service has a virtual IP, but no DNS server is connected."),
    object(
      {
        code: literal("noServingInstance"),
        states: record(integer(), "The number of endpoints in each state. It is empty if no instance has a task."),
        awaitingHealthCheck: integer(
          "The number of `starting` endpoints that run but have not passed a health check.",
        ).optional(),
        usesFallback: boolean("Whether the published ports of a Compose service use its running instances instead.").optional(),
        text,
      },
      "No instance may receive traffic.",
    ),
    object(
      {
        code: literal("conflict"),
        claim: string("The host and path, such as `shop.example.com/api`, or the listen port, such as `:8080`."),
        holder: string("The app or pod that receives the traffic. Absent if the caller may not view it.").optional(),
        text,
      },
      "Another app or pod holds a route or listen port of this service.",
    ),
    object(
      {
        code: literal("reservedPort"),
        port: integer("The listen port."),
        hosts: array(string(), "Up to three of the proxies."),
        text,
      },
      "Proxies do not open a listen port, because it belongs to SSH or a daemon on their machines.",
    ),
    object(
      {
        code: literal("portNotOpen"),
        listen: string("The listener, such as `7001` or `127.0.0.1:514/udp`."),
        port: integer("The first port that is affected."),
        reason: enumOf([...portFailureReasons, "pending"], "`pending`: the proxies have not reported the result yet."),
        hosts: array(string(), "Up to three of the proxies."),
        text,
      },
      "Clients cannot reach a listen port on some or all proxies.",
    ),
    object(
      { code: literal("withdrawnNetwork"), network: string("The ID of the network."), reason: string("The denial."), text },
      "The policy no longer allows a network of the definition, so new tasks start without it.",
    ),
    object({ code: literal("maintenance"), claim: string("The route or port."), text }, "A route shows its maintenance page."),
    object(
      {
        code: literal("passwordSecret"),
        secret: string("The name of the secret."),
        problem: string("What is wrong with its value. Absent if the secret does not exist.").optional(),
        text,
      },
      "The secret of `basicAuth` is unusable, so the route serves nobody.",
    ),
    object(
      {
        code: literal("authApp"),
        app: string("The ID in `forwardAuth`."),
        reason: enumOf(["noSuchApp", "noSuchPort", "notServing"], "What is wrong."),
        text,
      },
      "The app of `forwardAuth` cannot respond, so the route serves nobody.",
    ),
    object({ code: literal("ignoredLabel"), ...labelIssueFields, text }, "A load balancer label has no effect."),
    object(
      { code: literal("noHostPort"), port: string("The name or index of the port."), text },
      "A port on a container network is not mapped to the host, so only machines with a route to that network reach it.",
    ),
    object(
      {
        code: literal("certificate"),
        host: string("The host of the route."),
        status: enumOf(["valid", "pending", "expired", "failed"], "The status of the certificate."),
        problem: string("What is wrong, and how to fix it.").optional(),
        text,
      },
      "The certificate of a route is not available, or cannot be renewed.",
    ),
  ],
  "A reason why a service receives no traffic, or only a part of it.",
).named("ServiceProblem");

export const failedRequestsSchema = array(
  object({ ...requestFailureFields, text }),
  "The requests that the proxies have recently rejected or failed to forward. Absent if there are none.",
).optional();

export const serviceStatusSchema = appServiceSchema
  .extend(
    {
      addresses: array(serviceAddressSchema, "The addresses, with those of the proxies first."),
      problems: array(serviceProblemSchema, "The problems, most important first."),
      failedRequests: failedRequestsSchema,
    },
    "A service with its addresses and problems.",
  )
  .named("ServiceStatus");

export const serviceListSchema = object(
  { services: array(serviceStatusSchema, "The services, sorted by ID.") },
  "A list of services.",
).named("ServiceList");

export const serviceResponseSchema = object({ service: serviceStatusSchema }, "One service.").named("ServiceResponse");

const portRequest = object({
  appId: string("The app that publishes the port. It does not have to exist.").max(1024),
  port: string("The name of the app's port.").max(63),
  listen: string("The wanted ports, as in `expose`. `80` asks for the route of the host `*`.").max(64),
  direct: boolean("Whether the port should bypass the proxies, as in `expose`.").optional(),
  anyPort: boolean("If true, Marathon chooses the number.").optional(),
  lastChoice: integer("The ports up to this one are as good as the wanted one.").max(65_535).optional(),
});

export const portPlanRequestSchema = object(
  {
    group: string("The group that is being replaced. The ports of its apps count as free.").max(1024),
    ports: array(portRequest, "The ports to publish.").max(2_000),
  },
  "The published ports of a project.",
).named("PortPlanRequest");

const plannedPort = object({
  listen: string("The ports at which clients will reach the app. Absent if none is available.").optional(),
  direct: boolean(
    "True if the port can bypass the proxies, and false if that is unnecessary because all clients are local.",
  ).optional(),
  isRoute: boolean("True if this is the proxies' HTTP port, so that the app needs the route of the host `*`.").optional(),
  conflict: string("Why the wanted port is not available, or not on every address, and how to change that.").optional(),
});

export const portPlanSchema = object(
  { ports: array(plannedPort, "One entry for each requested port.") },
  "The ports that a project can have now. Nothing is reserved.",
).named("PortPlan");

export type PortRequest = Infer<typeof portRequest>;
export type PlannedPort = Infer<typeof plannedPort>;
export type PortPlan = Infer<typeof portPlanSchema>;
export type ServiceAddress = Infer<typeof serviceAddressSchema>;
export type ServiceProblem = Infer<typeof serviceProblemSchema>;
export type ServiceStatus = Infer<typeof serviceStatusSchema>;
export type ServiceList = Infer<typeof serviceListSchema>;
export type ServiceResponse = Infer<typeof serviceResponseSchema>;
export type LabelIssue = Pick<Extract<ServiceProblem, { code: "ignoredLabel" }>, "label" | "reason">;
export type FailedRequests = NonNullable<ServiceStatus["failedRequests"]>[number];
