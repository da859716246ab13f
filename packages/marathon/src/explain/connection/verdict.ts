/** Decides from the facts whether a connection works. An observation outranks what the definitions predict. */
import { type ConnectionExplanation, connectionSteps, serviceDomain } from "@mesolite/api";
import { type ConnectAttempt, isLoopback, must, type NetworkMachine, parseIpv4 } from "@mesolite/base";
import {
  addressesIn,
  type BackendFacts,
  type ConnectionFacts,
  type Finding,
  type ServiceTarget,
  type Untested,
} from "./connection-facts.ts";
import { renderFinding } from "./connection-messages.ts";
import { portText } from "./destination.ts";
import { contains } from "./find-target.ts";

/** A step without a finding was not reached. */
type Findings = { readonly [Step in (typeof connectionSteps)[number]]?: Finding | undefined };

const notReached: Finding = { status: "skipped", code: "notReached" };
const notApplicable: Finding = { status: "skipped", code: "notApplicable" };

/** Returns the worst verdict. @param all the facts of each tested instance of the source */
export function connectionVerdict(all: readonly ConnectionFacts[]): ConnectionExplanation {
  const verdicts = all.map(verdictOf);
  return must(verdicts.find((one) => one.failedStep) ?? verdicts.find((one) => !one.works) ?? verdicts[0], "a source");
}

function verdictOf(facts: ConnectionFacts): ConnectionExplanation {
  const { source, destination, target } = facts;
  const findings: Findings = {
    ...(target.kind === "service" ? serviceFindings(facts, target) : otherFindings(facts)),
    ...(!source.task && !source.isJob && { health: notRunning(source) }),
  };
  const steps = connectionSteps.map((step) => renderFinding(step, findings[step] ?? notReached));
  const failedStep = steps.find(({ status }) => status === "failed")?.step;
  // A UDP server need not respond, so there the evidence of all steps has to do.
  const isConfirmed =
    outcomeOf(facts) === "connected" || (passes(facts, outcomeOf(facts)) && steps.every(({ status }) => status !== "unknown"));
  const to = `${destination.host}:${portText(destination)}`;
  return { from: source.id, to, works: !failedStep && isConfirmed, failedStep, steps };
}

function outcomeOf({ attempt }: ConnectionFacts): ConnectAttempt["outcome"] | undefined {
  return attempt.ok ? attempt.value?.outcome : undefined;
}

function passes({ destination }: ConnectionFacts, outcome: ConnectAttempt["outcome"] | undefined): boolean {
  return outcome === "connected" || (outcome === "silent" && destination.protocol === "udp");
}

function untested(why: Untested): Finding {
  return { status: "unknown", code: "untested", ...why };
}

function notRunning({ id, isScaledToZero }: Pick<ServiceTarget, "id" | "isScaledToZero">): Finding {
  return { status: "failed", code: "notRunning", service: id, isScaledToZero };
}

function addressOf({ resolution, destination }: ConnectionFacts): string {
  return `${addressesIn(resolution)[0] ?? destination.host}:${portText(destination)}`;
}

function machineOf({ source }: ConnectionFacts): string {
  return source.task?.host ?? "";
}

function isClusterName(host: string): boolean {
  return host.startsWith("/") || host.replace(/\.$/, "").endsWith(`.${serviceDomain}`);
}

function nameFinding(facts: ConnectionFacts): Finding {
  const { resolution, target, source } = facts;
  const [name, from, addresses] = [facts.destination.host, machineOf(facts), addressesIn(resolution).slice(0, 3)];
  const service = target.kind === "service" ? target.id : undefined;
  if (parseIpv4(name) !== undefined) return { status: "ok", code: "isAddress", name };
  if (!resolution.ok) return service === undefined ? untested(resolution.error) : { status: "ok", code: "named", name, service };
  if (addresses.length > 0) return { status: "ok", code: "resolved", name, addresses, service };
  const { value } = resolution;
  const needsFullName = !isClusterName(name) && source.networks.length === 0;
  if (value.kind === "serverFailed" && !(needsFullName && service !== undefined))
    return { status: "failed", code: "resolverFailed", name, from, server: value.server };
  if (target.kind !== "service")
    return { status: "failed", code: "unknownName", name, suggestions: target.kind === "other" ? target.suggestions : [] };
  // The name has no address for a reason that a later step reports.
  if (value.kind === "found" && (!target.states.serving || target.onlyPorts))
    return { status: "ok", code: "named", name, service: target.id };
  return value.kind === "found" || isClusterName(name) || target.definedNetworks.some((id) => source.networks.includes(id))
    ? { status: "failed", code: "resolverFailed", name, from }
    : { status: "failed", code: "needsFullName", name, source: source.id, dnsName: target.dnsName };
}

/** For a target whose instances are unknown, the connection itself is the only evidence. */
function otherFindings(facts: ConnectionFacts): Findings {
  const { source, target, attempt } = facts;
  const { host } = facts.destination;
  const [outcome, address, name] = [outcomeOf(facts), addressOf(facts), nameFinding(facts)];
  const shared = target.kind === "other" ? target.sharedNetworks : [];
  const crossesIsolation = outcome === "connected" && !source.isUnprivilegedOnHost;
  if (target.kind === "hidden" && attempt.ok && !(target.isIsolated ? crossesIsolation : passes(facts, outcome)))
    return { name: notApplicable, network: { status: "failed", code: "unavailableTarget", name: host, source: source.id } };
  const isOutside =
    shared.length === 0 && !isLoopback(address) && (name.status === "ok" || host.includes(".")) && !isClusterName(host);
  if (source.isInternal && isOutside && outcome !== "connected")
    return {
      name: name.status === "ok" ? name : notApplicable,
      network: { status: "failed", code: "internal", source: source.id, networks: source.networks },
    };
  if (name.status === "failed") return { name };
  const known = { name, link: notApplicable, health: notApplicable };
  if (!attempt.ok) return { ...known, network: notApplicable, listener: untested(attempt.error) };
  const allowed: Findings = {
    ...known,
    network: shared.length > 0 ? { status: "ok", code: "sharedNetwork", networks: shared } : notApplicable,
  };
  if (outcome === "connected") return { ...allowed, listener: { status: "ok", code: "accepted", address } };
  if (outcome === "refused" && isLoopback(address))
    return { ...allowed, listener: { status: "failed", code: "ownLoopback", address, source: source.id } };
  if (outcome === "refused") return { ...allowed, listener: { status: "failed", code: "refused", address } };
  if (passes(facts, outcome)) return { ...allowed, listener: { status: "unknown", code: "noReply", address } };
  return { ...allowed, link: { status: "failed", code: "noResponse", address, from: machineOf(facts) } };
}

function serviceFindings(facts: ConnectionFacts, target: ServiceTarget): Findings {
  const [name, network] = [nameFinding(facts), networkFinding(facts, target)];
  // A service on another network has no name there, but the network is what the user must change.
  if (network.status === "failed")
    return {
      name: name.status === "ok" ? name : { status: "ok", code: "named", name: facts.destination.host, service: target.id },
      network,
    };
  if (name.status === "failed") return { name };
  // A port that is open as an exception is open only at the virtual IP, so the direct connections say nothing.
  const isException = network.code === "notIsolated" && network.reason === "openPort";
  const denial = isException
    ? undefined
    : facts.backends.find((one) => one.denial && one.attempt?.outcome !== "connected")?.denial;
  // The filter refuses a connection as a closed port does.
  if (denial) return { name, network: { status: "failed", code: "filtered", ...denial }, link: linkFinding(facts) };
  const rest = {
    link: linkFinding(facts),
    health: healthFinding(facts, target),
    listener: listenerFinding(facts, target, isException),
  };
  const isExplained = Object.values(rest).some((one) => one?.status === "failed");
  return { name, network: (isExplained || isException ? undefined : droppedFinding(facts)) ?? network, ...rest };
}

function networkFinding(facts: ConnectionFacts, target: ServiceTarget): Finding {
  const { source, network, backends, destination } = facts;
  const common = (ids: readonly string[]): readonly string[] => ids.filter((id) => source.networks.includes(id));
  const ofInstances =
    backends.length > 0 ? backends.map((one) => one.networks) : [target.onlyPorts ? [] : target.definedNetworks];
  const networks = ofInstances.find((ids) => common(ids).length === 0);
  if (!networks) return { status: "ok", code: "sharedNetwork", networks: common(ofInstances[0] ?? []) };
  const [service, isConnected] = [target.id, outcomeOf(facts) === "connected"];
  if (networks.length === 0) {
    if (source.isInternal && !isConnected)
      return { status: "failed", code: "internal", source: source.id, networks: source.networks };
    return target.onlyPorts
      ? { status: "failed", code: "portNotForwarded", service, port: portText(destination), ports: target.onlyPorts }
      : { status: "ok", code: "notIsolated", reason: "outside" };
  }
  const isUnresolved = facts.resolution.ok && facts.resolution.value.kind === "notFound" && source.networks.length > 0;
  if (!network?.isolation && !source.isInternal && !target.isInternal && !isUnresolved)
    return { status: "ok", code: "notIsolated", reason: "isolationOff" };
  if (isConnected && !source.isUnprivilegedOnHost && ofInstances.every((ids) => common(ids).length === 0))
    return { status: "ok", code: "notIsolated", reason: "openPort" };
  for (const [one, other] of [
    [source, target],
    [target, source],
  ] as const) {
    const withdrawn = one.withdrawn.find(({ id }) => other.definedNetworks.includes(id));
    if (withdrawn) return { status: "failed", code: "withdrawnNetwork", service: one.id, reason: withdrawn.reason };
  }
  const defined = source.definedNetworks.filter((id) => target.definedNetworks.includes(id));
  return defined.length > 0
    ? { status: "failed", code: "notJoined", service: common(defined).length > 0 ? service : source.id, networks: defined }
    : { status: "failed", code: "noSharedNetwork", source: source.id, service, sourceNetworks: source.networks, networks };
}

function linkFinding(facts: ConnectionFacts): Finding | undefined {
  const { source, backends, attempt } = facts;
  const from = machineOf(facts);
  if (backends.length === 0) return undefined;
  const remote = backends.filter(({ agentId }) => agentId !== source.task?.agentId);
  if (remote.length === 0) return { status: "ok", code: "sameMachine", from };
  if (!attempt.ok) return untested(attempt.error);
  const own = facts.network?.machines.find(({ ip, subnet }) => ip === from || contains(subnet, source.address ?? ""));
  for (const { attempt: direct, machine, host, address = host, port } of remote) {
    if (!direct || direct.outcome === "connected") continue;
    if (direct.isLinkUp === false)
      return {
        status: "failed",
        code: "linkDown",
        from: labelOf(own) ?? from,
        to: labelOf(machine) ?? host,
        port: machine?.port,
      };
    if (!machine && direct.outcome !== "refused" && !passes(facts, direct.outcome))
      return { status: "failed", code: "noResponse", address: `${address}:${port}`, from };
  }
  const unproven = remote.find(
    ({ attempt: one, machine }) => !one || (machine?.port && one.outcome !== "connected" && !one.isLinkUp),
  );
  if (unproven) return untested({ reason: "agentFailed", subject: from, error: `the link to ${unproven.host} was not tested` });
  return { status: "ok", code: "linkUp", from, hosts: [...new Set(remote.map(({ host }) => host))] };
}

/** `cluster status` shows the name, and a firewall needs the address. */
function labelOf(machine: NetworkMachine | undefined): string | undefined {
  return machine && `${machine.name} (${machine.ip})`;
}

function healthFinding(facts: ConnectionFacts, target: ServiceTarget): Finding {
  const { id: service, states } = target;
  const kinds = Object.keys(states).length;
  if (kinds === 0) return notRunning(target);
  if (states.serving) return { status: kinds === 1 ? "ok" : "warning", code: "serving", service, states };
  // While no instance is serving, a virtual IP on the cluster network leads to those that run.
  return { status: outcomeOf(facts) === "connected" ? "warning" : "failed", code: "notServing", service, states };
}

function listenerFinding(facts: ConnectionFacts, { id: service }: ServiceTarget, ignoresAttempts: boolean): Finding | undefined {
  const { backends } = facts;
  const { protocol } = facts.destination;
  const onPort = ({ listeners, listenPort }: BackendFacts): readonly string[] =>
    listeners.ok
      ? listeners.value.filter((one) => one.port === listenPort && one.protocol === protocol).map((one) => one.address)
      : [];
  const isRefused = ({ attempt }: BackendFacts): boolean =>
    !ignoresAttempts && (attempt?.outcome ?? (backends.length === 1 && outcomeOf(facts))) === "refused";
  const doubtful = backends.filter(({ attempt }) => attempt?.outcome !== "connected");
  const failing = doubtful.filter((one) =>
    one.listeners.ok
      ? onPort(one).every(
          (address) => isLocalOnly(address) || (isRefused(one) && address !== "0.0.0.0" && address !== one.address),
        )
      : isRefused(one),
  );
  const first = failing[0] ?? backends[0];
  if (!first) return undefined;
  const common = { service, port: portText({ port: first.listenPort, protocol }), tested: backends.length };
  if (failing.length === 0) {
    const [why] = doubtful.flatMap(({ listeners }) => (listeners.ok ? [] : [listeners.error]));
    return why ? untested(why) : { status: "ok", code: "listening", ...common };
  }
  if (!first.listeners.ok) return { status: "failed", code: "refused", address: `${first.address ?? first.host}:${first.port}` };
  const failure = { status: "failed", ...common, host: first.host, failing: failing.length } as const;
  const [address] = onPort(first);
  if (address !== undefined) return { ...failure, code: "wrongInterface", address };
  const ports = first.listeners.value.filter((one) => !isLocalOnly(one.address)).map(portText);
  return { ...failure, code: "notListening", ports: [...new Set(ports)] };
}

function isLocalOnly(address: string): boolean {
  return isLoopback(address) || address === "::1";
}

/** Reports a failed connection that no other step accounts for. */
function droppedFinding(facts: ConnectionFacts): Finding | undefined {
  const from = machineOf(facts);
  const blocked = facts.backends.find(({ attempt }) => attempt && !passes(facts, attempt.outcome));
  if (blocked)
    return {
      status: "failed",
      code: "dropped",
      address: `${blocked.address ?? blocked.host}:${blocked.port}`,
      from,
      to: blocked.host,
    };
  if (!facts.attempt.ok || passes(facts, outcomeOf(facts))) return undefined;
  return { status: "failed", code: "dropped", address: addressOf(facts), from, to: from };
}
