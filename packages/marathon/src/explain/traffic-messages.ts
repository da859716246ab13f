/** The English texts of the problems of services. */
import {
  type FailedRequests,
  type LabelIssue,
  parseListen,
  requestFailureReasons,
  type ServiceProblem,
  type WithoutText,
} from "@mesolite/api";
import { unreachable } from "@mesolite/base";

export function renderServiceProblem(problem: WithoutText<ServiceProblem>): ServiceProblem {
  return { ...problem, text: problemText(problem) };
}

function problemText(problem: WithoutText<ServiceProblem>): string {
  switch (problem.code) {
    case "noProxy":
      return `no connected proxy serves the group ${problem.groups.join(" or ")}: start one with "mesolite proxy --marathon=URL --group=${problem.groups[0]}"`;
    case "noHttpsPort":
      return `the route for ${problem.host} needs HTTPS, but none of its proxies has an HTTPS port: start them without --no-https`;
    case "noDnsServer":
      return 'no DNS server is connected, so the name and the virtual IP of the service are unreachable: run "mesolite dns" on every agent';
    case "noServingInstance": {
      const states = Object.entries(problem.states).map(
        ([state, count]) => `${count} ${state === "notReady" ? "not ready" : state}`,
      );
      const outcome = problem.usesFallback ? "is healthy, so the published ports use the running ones" : "can receive traffic";
      const text = `no instance ${outcome}: ${states.length > 0 ? states.join(", ") : "none is running"}`;
      const { awaitingHealthCheck: count } = problem;
      if (count === undefined) return text;
      const subject = count === 1 ? "1 instance is running but has" : `${count} instances are running but have`;
      return `${text}. ${subject} not passed a health check yet; "mesolite explain" shows why`;
    }
    case "conflict": {
      const claim = problem.claim.startsWith(":") ? `the listen port ${problem.claim.slice(1)}` : problem.claim;
      return `${problem.holder ?? "another app or pod"} also claims ${claim} and receives its traffic: remove the claim from one of the two`;
    }
    case "reservedPort":
      return `the listen port ${problem.port} is not served on ${problem.hosts.join(", ")}, because it is reserved for SSH or a daemon there: choose another port`;
    case "portNotOpen":
      return `the port ${problem.listen} is not open on ${problem.hosts.join(", ")}, because ${closedPortText(problem)}`;
    case "withdrawnNetwork":
      return `new tasks start without one of their networks, because ${problem.reason}`;
    case "maintenance":
      return `the route ${problem.claim} shows the maintenance page: to serve it again, remove "maintenance"`;
    case "passwordSecret":
      return `nobody can log in, because the secret ${problem.secret} of basicAuth ${problem.problem === undefined ? "does not exist" : `is unusable (${problem.problem})`}: store USER:PASSWORD lines with "mesolite secret set ${problem.secret}"`;
    case "authApp":
      return `requests get status 503, because the app ${problem.app} of forwardAuth ${authAppTexts[problem.reason]}`;
    case "ignoredLabel":
      return labelIssueText(problem);
    case "noHostPort":
      return `port ${problem.port} has no host port, so only machines with a route to the container network can reach it. To reach it from all machines, set "hostPort": 0`;
    case "certificate":
      return `the certificate for ${problem.host} ${certificateTexts[problem.status]}${problem.problem === undefined ? "" : `: ${problem.problem}`}`;
    default:
      return unreachable(problem);
  }
}

function closedPortText({ listen, port, reason }: WithoutText<Extract<ServiceProblem, { code: "portNotOpen" }>>): string {
  const { lastPort, mode } = parseListen(listen) ?? {};
  const ufwRule = `${port}${lastPort === undefined || lastPort === port ? "" : `:${lastPort}`}/${mode}`;
  return {
    inUse: `another program uses port ${port} there: choose another port, or stop the program that "sudo ss -tulpn sport :${port}" shows. The proxy keeps trying`,
    notPermitted: "the proxy may not open ports below 1024: choose a higher port, or run it as root",
    noSuchAddress: "the proxy does not listen on that address: use the address of a machine, or remove it",
    limit: "the proxy has reached its limit of ports or open files: publish a smaller range",
    firewall: `the machine's firewall blocks it: allow it there, for example with "sudo ufw allow ${ufwRule}"`,
    failed: "the proxy cannot listen on it: see the log of the proxy",
    pending: 'the proxy has not confirmed it yet: check again with "mesolite services"',
  }[reason];
}

const authAppTexts = {
  noSuchApp: "does not exist: deploy it, or correct the ID",
  noSuchPort: "does not have that port: use the name or the index of one of its ports",
  notServing: 'has no healthy instance: run "mesolite explain" for that app',
} as const;

const failureTexts: Readonly<Record<FailedRequests["reason"], string>> = {
  connect_failed: "no instance accepted the connection. Check that the app listens on its port, on all addresses",
  instance_closed: 'an instance closed the connection too early. See "mesolite logs", and check the "protocol" of the route',
  invalid_response: 'the response was invalid. If the app serves gRPC or HTTPS, set the "protocol" of the route',
  instance_tls: 'the TLS handshake with an instance failed. Check "protocol" and "verifyInstances"',
  instance_timeout: 'an instance sent nothing for too long. For slow requests, raise "timeoutSeconds"',
  auth_unavailable: 'the secret of "basicAuth" was unusable, or the app of "forwardAuth" failed or does not have its "path"',
  overloaded: "too many requests were in flight. Add instances",
  address_denied: 'the client is not in "allow". The response shows the address that the proxy saw',
  rate_limited: 'a client exceeded "rateLimit"',
  body_too_large: 'the body exceeded "maxBodyMiB"',
};

export function renderFailedRequests(counts: ReadonlyMap<string, number>): FailedRequests[] {
  return requestFailureReasons.flatMap((reason) => {
    const count = counts.get(reason);
    return count ? [{ reason, count, text: `${count} with ${reason}: ${failureTexts[reason]}` }] : [];
  });
}

const certificateTexts = {
  valid: "is valid, but needs attention",
  pending: "is being ordered",
  expired: "has expired",
  failed: "is not available",
} as const;

const labelTexts: Readonly<Record<LabelIssue["reason"], string>> = {
  rawTemplate: "is ignored, because the proxy does not use HAProxy configuration text",
  unsupported: "is not supported and is ignored",
  invalidValue: "has an invalid value, which is ignored",
  noSuchPort: "is ignored, because the definition has no TCP port with that index",
  noGroup: "is ignored, because the port has no proxy group: add the label HAPROXY_GROUP=external",
  noHost: "is ignored, because the port has no VHOST label",
  tooManyRoutes: "exceeds the limit of routes, listen ports or virtual IPs, so some of them are not served",
  restrictsPort:
    "restricts access, which the proxy cannot enforce, so the proxies do not serve this port. To serve it without the restriction, remove the label",
  bypassesRule:
    "would open a host or the service port without the access rule of expose, so the proxies do not serve that. To serve it, add an entry to expose",
  restrictsListener:
    "restricts or encrypts the service port, which the proxy does not support, so the proxies do not open that port. To open it as a plain port, remove the label",
};

/** Apart from the label, the text is plain ASCII without quotes, so that a `Warning` header can contain it. */
export function labelIssueText({ label, reason }: LabelIssue): string {
  return `the label ${label} ${labelTexts[reason]}`;
}
