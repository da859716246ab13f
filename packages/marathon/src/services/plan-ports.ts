/** Checks the published ports of a project with the rules that its deployment must pass, and finds alternatives for the taken ones. */
import {
  daemonAddressesAt,
  defaultProxyGroup,
  isLoopbackAddress,
  listenersOf,
  type ListenPorts,
  listensOverlap,
  listenText,
  type PlannedPort,
  portCountOf,
  type PortRequest,
  type ServiceListener,
} from "@mesolite/api";
import { appPolicyOf } from "@mesolite/http-api";
import { allowedPortRanges, policyDenial } from "../permissions/forbidden-claims.ts";
import { takenClaim } from "../permissions/forbidden-names.ts";
import { type NameOwners, nameOwnersOf } from "../permissions/name-owners.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import { isWithin } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import { claimedGroups } from "../runspec/service/claims.ts";
import { canBeDirect } from "../runspec/service/direct-ports.ts";
import { rangeConflict, ReservedPorts } from "../runspec/service/reserved-ports.ts";
import { rivalClaimants } from "../runspec/service/rival-claimants.ts";
import type { AppAccess } from "../runspec/service/validate-claims.ts";
import { type Claim, claimKeyOf, claimOf, serviceDefinitionOf } from "../runspec/service/service-definition.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Watcher } from "../state/service-state.ts";
import { unavailablePortIn } from "./port-status.ts";
import { watchersOf } from "./service-addresses.ts";

export type WantedPort = Omit<PortRequest, "listen"> & { readonly listen: ListenPorts };

/** Above Marathon's service ports, and below those of agents and the ephemeral ports. Port 8443 becomes 28443. */
const spare = { first: 20_000, count: 10_000 };
/** The limits of the search for one port, and for one request. */
const maxCandidates = 2_000;
const maxTotalCandidates = 50_000;

export function* planPorts(
  state: MarathonState,
  group: string,
  wanted: readonly WantedPort[],
  access: AppAccess,
): Sliced<PlannedPort[]> {
  const planner = new Planner(state, group, wanted, access);
  const planned: PlannedPort[] = [];
  for (const one of wanted) planned.push(yield* planner.plan(one));
  return planned;
}

class Planner {
  readonly #state: MarathonState;
  readonly #root: Root;
  readonly #group: string;
  readonly #access: AppAccess;
  readonly #reserved: ReservedPorts;
  readonly #proxies: readonly Watcher[];
  readonly #httpPort: number;
  /** The wanted port that becomes the route of the host `*`. */
  readonly #routePort: string;
  /** The ports that the project asks for, and the alternatives so far. */
  readonly #used: ListenPorts[];
  #owners: NameOwners | undefined;
  #candidatesLeft = maxTotalCandidates;

  constructor(state: MarathonState, group: string, wanted: readonly WantedPort[], access: AppAccess) {
    const { all, http } = watchersOf(state.services).proxiesOf([defaultProxyGroup]);
    this.#state = state;
    this.#root = state.root;
    this.#group = group;
    this.#access = access;
    this.#reserved = new ReservedPorts(state.config, state.services.watchers);
    this.#proxies = all;
    this.#used = wanted.filter(isFixed).map(({ listen }) => listen);
    this.#httpPort = http.length === 1 ? http[0]!.port : 80;
    this.#routePort = this.#used.some((listen) => listenText(listen) === "80") ? "80" : String(this.#httpPort);
  }

  *plan(wanted: WantedPort): Sliced<PlannedPort> {
    if (this.#isPrivate(wanted))
      return { conflict: 'the deployed service keeps it private. Add a host port to publish it, or move it to "expose"' };
    // A machine that is down must not put its port behind the proxies.
    const isKept = this.#deployed(wanted).some(({ direct, port }) => direct && port === wanted.listen.port);
    const direct = wanted.direct ? isKept || this.#bypassesProxies(wanted.listen) : undefined;
    return { ...(yield* this.#choose({ ...wanted, direct })), direct };
  }

  /** An entry without a host port is often meant for other services only, so it must not make a private port public. */
  #isPrivate({ appId, port, anyPort, listen }: WantedPort): boolean {
    const app = this.#root.apps.get(appId);
    if (!app || !anyPort || isLoopbackAddress(listen.address)) return false;
    const isExposed = [app.expose ?? []].flat().some((entry) => entry.port === port);
    return !isExposed && portsOf(app).some(({ name }) => name === port);
  }

  /** Returns `PlannedPort.direct`. */
  #bypassesProxies(listen: ListenPorts): boolean | undefined {
    const proxies = this.#proxies.map(({ identity }) => identity);
    if (proxies.length > 0 && proxies.every(({ ip }) => isLoopbackAddress(ip))) return false;
    const isShared = listen.mode === "tcp" && proxies.some(({ port, httpsPort }) => [port, httpsPort].includes(listen.port));
    const hasAgent = listen.address === undefined || proxies.some(({ host }) => host === listen.address);
    return (canBeDirect(listen) && !isShared && hasAgent) || undefined;
  }

  *#choose(wanted: WantedPort): Sliced<PlannedPort> {
    const { appId, listen } = wanted;
    if (!wanted.direct && isFixed(wanted) && listenText(listen) === this.#routePort) {
      const conflict = yield* this.#conflictOf(appId, claimOf({ host: "*" }, 0)!);
      if (conflict) return { listen: yield* this.#alternative(wanted), conflict };
      const moved = listen.port === this.#httpPort ? undefined : `the proxies serve HTTP on port ${this.#httpPort}`;
      return { listen: String(this.#httpPort), isRoute: true, conflict: moved };
    }
    if (this.#lacksAddress(listen) && this.#deployed(wanted).length === 0) {
      // The address restricts who can connect, so its replacement must not be more public.
      const local = { ...wanted, listen: { ...listen, address: "127.0.0.1" }, lastChoice: listen.port };
      const conflict = `no proxy listens on ${listen.address}. Use the address of a machine, or remove it to publish on all machines`;
      return { listen: yield* this.#alternative(local), conflict };
    }
    const conflict = yield* this.#conflictOf(appId, listenerOf(listen, wanted.direct));
    if (isFixed(wanted) && !conflict) return { listen: listenText(listen), conflict: this.#loopbackNote(listen) };
    const other = yield* this.#alternative(wanted);
    return { listen: other, conflict: isFixed(wanted) || other === undefined ? (conflict ?? "no port is free") : undefined };
  }

  #lacksAddress({ address }: ListenPorts): boolean {
    if (address === undefined || address === "::" || isLoopbackAddress(address)) return false;
    return this.#proxies.length > 0 && this.#proxies.every(({ ports }) => ports && !ports.addresses.includes(address));
  }

  #loopbackNote({ address, port }: ListenPorts): string | undefined {
    const [held] = address === undefined ? this.#proxies.flatMap(({ identity }) => daemonAddressesAt(identity, port)) : [];
    return held && `${held}:${port} belongs to a daemon of the cluster, so on a machine, use its address instead of localhost`;
  }

  /** Returns the listeners of the deployed app that differ from the wanted one at most in their numbers. */
  #deployed({ appId, port, listen }: WantedPort): readonly ServiceListener[] {
    const app = this.#root.apps.get(appId);
    if (!app) return [];
    const service = serviceDefinitionOf(app);
    return [...listenersOf(service), ...(service.directListeners ?? [])].filter(
      (one) => service.ports[one.portIndex]?.name === port && listenText(one) === listenText(movedTo(listen, one.port)),
    );
  }

  *#alternative(wanted: WantedPort): Sliced<string | undefined> {
    const { appId, listen, lastChoice } = wanted;
    const allowed = appPolicyOf(this.#state.config.acls, appId)?.policy.listen_ports ?? ["%"];
    const usual = spare.first + (listen.port % spare.count);
    const ranges: (readonly [number, number])[] = [
      ...(lastChoice === undefined ? [] : [[listen.port, lastChoice] as const]),
      ...(allowed.includes("%")
        ? [usual, spare.first].map((first) => [first, spare.first + spare.count - portCountOf(listen)] as const)
        : allowedPortRanges(allowed).map(([first, last]) => [Math.max(first, 1_024), last + 1 - portCountOf(listen)] as const)),
    ];
    // The previous choice comes first, so that applying a project again does not move its ports.
    const previous = [...this.#deployed(wanted).map(({ port }) => port), ...(lastChoice === undefined ? [usual] : [])];
    const preferred = previous.filter((port) => ranges.some(([first, last]) => first <= port && port <= last));
    let left = maxCandidates;
    for (const [first, last] of [...preferred.map((port) => [port, port] as const), ...ranges]) {
      for (let port = first; port <= last && port + portCountOf(listen) <= 65_536; port++) {
        if (left-- <= 0 || this.#candidatesLeft-- <= 0) return undefined;
        const candidate = listenerOf(movedTo(listen, port));
        yield this.#used.length / 1_000;
        const isTaken =
          this.#used.some((other) => listensOverlap(other, candidate)) ||
          rivalClaimants(this.#root, candidate).some((id) => id !== appId);
        if (isTaken || (yield* this.#conflictOf(appId, candidate)) || this.#isHeldByProgram(candidate)) continue;
        this.#used.push(candidate);
        return listenText(candidate);
      }
    }
    return undefined;
  }

  #isHeldByProgram(listener: ServiceListener): boolean {
    const text = listenText(listener);
    const hasFailed = ({ ports }: Watcher): boolean =>
      ports?.failures.some(({ listen, reason }) => listen === text && reason === "inUse") === true;
    return this.#proxies.length > 0 && this.#proxies.every(hasFailed);
  }

  *#conflictOf(appId: string, value: Claim["value"]): Sliced<string | undefined> {
    yield 0.5 + this.#proxies.length / 50;
    const atProxies = "port" in value ? this.#proxies.flatMap((proxy) => conflictAt(proxy, value) ?? []) : [];
    const app = this.#root.apps.get(appId);
    const isServed = atProxies.length === 0 || atProxies.length < this.#proxies.length;
    if (isServed && app && claimedGroups(app, claimKeyOf(value)).includes(defaultProxyGroup)) return undefined;
    const reserved = "port" in value ? this.#reserved.conflictOf(value) : undefined;
    if (reserved) return reservedText(reserved.port, reserved.host);
    if (!isServed) return atProxies[0];
    if ("port" in value && rangeConflict(value)) return rangeConflict(value);

    const takesAllHosts = "host" in value || value.passesTls;
    const rival = rivalClaimants(this.#root, value).find((id) => !isWithin(id, this.#group));
    if (rival !== undefined) {
      const fix = takesAllHosts
        ? 'share the port by host name, with "x-mesolite: { expose: { host: NAME, tls: acme } }"'
        : "choose another port";
      return `${this.#access.canView(rival) ? rival : "another app"} already has the port. Release it there, or ${fix}`;
    }
    const found = appPolicyOf(this.#state.config.acls, appId);
    const denial = found && policyDenial(found, value);
    if (denial || !takesAllHosts || found?.policy.role === undefined) return denial;
    this.#owners ??= yield* nameOwnersOf(this.#state, this.#access, { apps: {}, groups: {} });
    return yield* takenClaim(this.#owners, found, { value, field: "the port" });
  }
}

function isFixed({ anyPort, lastChoice }: WantedPort): boolean {
  return !anyPort && lastChoice === undefined;
}

function listenerOf(listen: ListenPorts, direct?: boolean): ServiceListener {
  return claimOf({ listen: listenText(listen), direct }, 0) as ServiceListener;
}

function movedTo(listen: ListenPorts, port: number): ListenPorts {
  return { ...listen, port, lastPort: listen.lastPort && port + portCountOf(listen) - 1 };
}

function conflictAt({ identity }: Watcher, listener: ServiceListener): string | undefined {
  const { host, minPort = 0 } = identity;
  const port = unavailablePortIn(identity, listener);
  if (port !== undefined) return `port ${port} belongs to the proxy on ${host}. Choose another port`;
  if (listener.port < minPort) return `the proxy may not open ports below ${minPort}. Choose a higher port, or run it as root`;
  return undefined;
}

function reservedText(port: number, host: string | undefined): string {
  if (port === 53)
    return 'port 53 is reserved for the DNS server of the cluster. An administrator can free it with "mesolite config set dns.port=8053"';
  return `port ${port} is reserved for ${host === undefined ? "a daemon of the cluster" : `SSH or a daemon on ${host}`}. Choose another port`;
}
