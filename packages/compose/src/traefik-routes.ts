/**
 * Turns the Traefik labels of a project into entries of `expose`. Traefik chooses a router by priority, whereas the proxy chooses the
 * most specific route. A route is therefore served only if it cannot receive a request that Traefik gives to a protected router.
 */
import { isDeepStrictEqual } from "node:util";
import type { Exposure } from "@mesolite/api";
import type { Project } from "./load-project.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import type { ProjectSecret } from "./service-mounts.ts";
import { traefikConfigOf, traefikLabelsOf } from "./traefik-labels.ts";
import { type Candidate, candidatesOf, type RoutedService } from "./traefik-routers.ts";
import type { RuleMatch } from "./traefik-rule.ts";
import { translatesLabels } from "./translates-labels.ts";

export interface LabelRoutes {
  readonly expose: Exposure[];
  readonly secrets: ProjectSecret[];
  /** Whether a router of the service has an access rule. */
  isProtected: boolean;
}

/** Each alternative of a rule is compared with all others. */
const maxCandidates = 2000;

/** The result has an entry for each service that has a router or is the target of one. @throws InvalidValue */
export function traefikRoutesOf(services: readonly RoutedService[], project: Project): ReadonlyMap<string, LabelRoutes> {
  const { problems } = project;
  const routes = new Map<string, LabelRoutes>();
  if (!translatesLabels(services, project)) return routes;
  const candidates = allCandidatesOf(services, project);
  for (const { router, target, protection } of candidates)
    for (const name of [router.owner, target])
      routes.set(name, {
        expose: [],
        secrets: [],
        isProtected: protection !== undefined || routes.get(name)?.isProtected === true,
      });
  for (const service of services) {
    const first = traefikLabelsOf(service).find(({ label }) => /^traefik\.(enable|http\.services)/i.test(label));
    if (first && !routes.has(service.name))
      problems.warn(first.position, "the service gets no route, because it has no label traefik.http.routers.NAME.rule");
  }
  const guards = candidates.filter(({ protection }) => protection !== undefined);
  const served = new Map<string, Candidate>();
  for (const candidate of candidates) {
    const { exposure, scheme, target, users } = candidate;
    const holder = candidate.unsupported === undefined ? served.get(keyOf(candidate)) : undefined;
    // The route for HTTPS also handles plain HTTP.
    if (holder?.scheme === "https" && (scheme === "redirect" || (scheme !== "https" && holder.target === target))) continue;
    const rivals = guards.filter((guard) => competes(guard, candidate));
    const bypassed = rivals.find((guard) => bypasses(candidate, guard, served));
    if (scheme === "redirect") refuse(candidate, "it only redirects to HTTPS", problems);
    else if (!exposure.ok) refuse(candidate, exposure.error, problems);
    else if (holder) refuse(candidate, `the router "${holder.router.name}" has the same host and path`, problems);
    else if (bypassed) refuse(candidate, `it would bypass the access rule of the router "${bypassed.router.name}"`, problems);
    else {
      served.set(keyOf(candidate), candidate);
      const staysPlain = scheme === "https" && hasPlainTwin(candidate, candidates, guards);
      routes.get(target)?.expose.push({ ...exposure.value, ...(staysPlain && { redirectToHttps: false }) });
      if (users) routes.get(target)?.secrets.push(users);
      warnOfDifferences(candidate, exposure.value, problems);
    }
  }
  return routes;
}

/** Returns the candidates in the proxy's order of precedence. */
function allCandidatesOf(services: readonly RoutedService[], project: Project): Candidate[] {
  const config = traefikConfigOf(services, project.problems);
  const byName = new Map(services.map((service) => [service.name, service]));
  const candidates: Candidate[] = [];
  for (const router of [...config.routers.values()].flat())
    if (candidates.push(...candidatesOf(router, config, byName, project)) + config.services.size > maxCandidates)
      throw new InvalidValue(
        router.position,
        `Traefik's labels define more than ${maxCandidates} routes and services; split the project`,
      );
  const schemeRank = ({ scheme }: Candidate): number => ["https", "any", "http", "redirect"].indexOf(scheme);
  return candidates.toSorted((a, b) => bySpecificity(a, b) || schemeRank(a) - schemeRank(b) || b.priority - a.priority);
}

function bySpecificity(a: RuleMatch, b: RuleMatch): number {
  const hostRank = ({ host }: RuleMatch): number => (host === "*" ? 2 : host.startsWith("*") ? 1 : 0);
  return hostRank(a) - hostRank(b) || b.path.length - a.path.length;
}

function keyOf({ host, path }: RuleMatch): string {
  return host + path;
}

/** Whether one request can match both, and reach the service of `guard` with another protection through `route`. */
function competes(guard: Candidate, route: Candidate): boolean {
  if (guard.protection === route.protection || ![guard.target, guard.router.owner].includes(route.target)) return false;
  if (guard.isPlainOnly && route.scheme === "https") return false;
  const covers = (wide: string, host: string): boolean => wide === host || (wide.startsWith("*") && host.endsWith(wide.slice(1)));
  const sharesPaths = guard.path.startsWith(route.path) || route.path.startsWith(guard.path);
  return sharesPaths && (covers(guard.host, route.host) || covers(route.host, guard.host));
}

function bypasses(route: Candidate, guard: Candidate, served: ReadonlyMap<string, Candidate>): boolean {
  const order = bySpecificity(guard, route);
  if (order < 0) return !served.has(keyOf(guard));
  // A narrower router with a higher priority is an exception from the rule, such as a public /api.
  return order === 0 || guard.path.length > route.path.length || guard.priority >= route.priority;
}

/** Whether another router serves the same route over plain HTTP. Protected services always get the redirect. */
function hasPlainTwin(route: Candidate, candidates: readonly Candidate[], guards: readonly Candidate[]): boolean {
  const settingsOf = ({ exposure, target }: Candidate): unknown =>
    exposure.ok && { ...exposure.value, target, tls: undefined, redirectToHttps: undefined };
  const plain = candidates.filter(({ scheme, host }) => scheme !== "https" && (host === route.host || host === "*"));
  if (guards.some(({ target }) => target === route.target) || plain.some(({ scheme }) => scheme === "redirect")) return false;
  return plain.some((other) => other.path === route.path && isDeepStrictEqual(settingsOf(other), settingsOf(route)));
}

function refuse(candidate: Candidate, reason: string, problems: Problems): void {
  const place = candidate.unsupported === undefined ? ` at ${keyOf(candidate)}` : "";
  problems.warn(candidate.position, `the router "${candidate.router.name}" is not served${place}, because ${reason}`);
}

function warnOfDifferences(route: Candidate, { tls, redirectToHttps }: Exposure, problems: Problems): void {
  const { position, host, scheme, router } = route;
  const remedy = "To use your own certificate, write the route in x-mesolite.expose";
  if (scheme === "https" && !tls)
    problems.warn(
      position,
      `${host} gets no certificate by ACME, so it ${redirectToHttps ? "needs the proxy's default one" : "is served over plain HTTP"}. ${remedy}`,
    );
  else if (tls && !router.options.has("tls.certresolver"))
    problems.warn(position, `the router names no certificate resolver, and ${host} gets its certificate by ACME. ${remedy}`);
}
