import type { ConnectionStep } from "@mesolite/api";
import type { Finding, Untested } from "./connection-facts.ts";

type Texts = readonly [text: string, fix?: string];

const list = (items: readonly string[]): string => items.join(", ");

const catalogue: { readonly [Code in Finding["code"]]: (finding: Extract<Finding, { code: Code }>) => Texts } = {
  notReached: () => ["not tested, because another step fails"],
  notApplicable: () => ["the target is not an app or pod that you can view"],
  untested: untestedTexts,
  isAddress: ({ name }) => [`${name} is an address`],
  resolved: ({ name, addresses, service = name }) => [
    `${name} resolves to ${list(addresses)}${service === name ? "" : ` (${service})`}`,
  ],
  named: ({ name, service }) => [name === service ? `${service} exists` : `${name} is a name of ${service}`],
  unknownName: ({ name, suggestions }) => [
    `${name} does not resolve`,
    suggestions.length > 0
      ? `Did you mean ${suggestions.join(" or ")}?`
      : 'Check the spelling. "mesolite services" and "mesolite networks" list the names.',
  ],
  needsFullName: ({ name, source, dnsName }) => [
    `the short name ${name} does not resolve in ${source}`,
    `Connect to ${dnsName}.`,
  ],
  resolverFailed: ({ name, from, server }) =>
    server === undefined
      ? [
          `${name} belongs to a service, but does not resolve on ${from}`,
          `Check that the cluster's DNS server runs as root on ${from}, and that the task has no DNS settings of its own. Then restart the task.`,
        ]
      : [
          `the DNS server ${server} fails to resolve ${name} on ${from}`,
          `Check the spelling, the DNS server on ${from}, and the servers that it forwards to.`,
        ],
  sharedNetwork: ({ networks }) => [`both are on ${list(networks)}`],
  notIsolated: ({ reason }) => [
    {
      isolationOff: "they share no network, but isolation is off",
      outside: "the target is not on the cluster network, so it is not isolated",
      openPort: "they share no network, but this port is open to the source",
    }[reason],
  ],
  noSharedNetwork: ({ source, service, sourceNetworks, networks }) => [
    `they share no network: ${source} is on ${list(sourceNetworks) || "none"}, and ${service} is on ${list(networks)}`,
    sourceNetworks.length > 0
      ? `Add ${networks[0]} to the networks of ${source}.`
      : `Set networks: [{mode: container, name: ${networks[0]}}] in ${source}, which must run from an image.`,
  ],
  withdrawnNetwork: ({ service, reason }) => [
    `${service} may no longer join the common network`,
    `${reason}. Then restart ${service}.`,
  ],
  notJoined: ({ service, networks }) => [
    `an instance of ${service} was started without ${list(networks)}`,
    `Wait for its deployment to finish, or restart ${service}.`,
  ],
  internal: ({ source, networks }) => [
    `${source} is only on internal networks (${list(networks)}), so it reaches only their members`,
    `Add a network that is not internal to ${source}.`,
  ],
  unavailableTarget: ({ name, source }) => [
    `${name} is not reachable, and is not an app or pod on a network of ${source}`,
    "Check the target. If it belongs to another team, both sides must join one network, which an administrator has to allow.",
  ],
  portNotForwarded: ({ service, port, ports }) => [
    `${service} is not on the cluster network, so its name leads ${ports.length > 0 ? `only to port ${list(ports)}` : "to no port"}`,
    `Declare port ${port} of ${service} with a clusterPort and a host port, or under "expose" in a Compose file.`,
  ],
  filtered: ({ host, reason }) => [
    `the packet filter on ${host} denies the connection: ${reason.replace(/\.$/, "")}`,
    `Try again if a task has just started. Otherwise check the DNS server on ${host} with "mesolite cluster status".`,
  ],
  dropped: ({ address, from, to }) => [
    `the networks allow the connection, but it does not get through to ${address}`,
    `Check the firewall and the DNS server on ${from === to ? from : `${from} and ${to}`} with "mesolite cluster status", and that the target is not overloaded.`,
  ],
  sameMachine: ({ from }) => [`both run on ${from}`],
  linkUp: ({ from, hosts }) => [`${from} reaches ${list(hosts)}`],
  linkDown: ({ from, to, port }) => [
    `${from} cannot reach ${to} over the cluster network`,
    `Open ${port === undefined ? "the cluster network's UDP port" : `UDP port ${port}`} between ${from} and ${to} in both directions, and check that both are up.`,
  ],
  noResponse: ({ address, from }) => [
    `${address} does not respond from ${from}`,
    `Check that the target is up, and that the routes and firewalls let ${from} reach ${address}.`,
  ],
  serving: ({ service, states }) => [`instances of ${service}: ${statesText(states)}`],
  notServing: ({ service, states }) => [`no instance of ${service} is serving: ${statesText(states)}`, seeCause(service)],
  notRunning: ({ service, isScaledToZero }) =>
    isScaledToZero
      ? [`${service} is scaled to 0 instances`, `Run "mesolite scale ${service} 1".`]
      : [`${service} has no running instance`, seeCause(service)],
  listening: ({ service, port, tested }) => [`${service} listens on ${port}${tested > 1 ? ` (${tested} instances tested)` : ""}`],
  notListening: ({ port, ports, ...which }) =>
    ports.length > 0
      ? [
          `${instanceText(which)} listens on ${list(ports)}, not on ${port}`,
          `Connect to a port that it listens on, or make ${which.service} listen on ${port}.`,
        ]
      : [`${instanceText(which)} does not listen on ${port}`, `Check the port, and read "mesolite logs ${which.service}".`],
  wrongInterface: ({ port, address, ...which }) => [
    `${instanceText(which)} listens only on ${address.includes(":") ? `[${address}]` : address}:${port}`,
    `Make ${which.service} listen on 0.0.0.0.`,
  ],
  accepted: ({ address }) => [`${address} accepts connections`],
  refused: ({ address }) => [`${address} refuses connections`, "Check the port, and that the server is running."],
  ownLoopback: ({ address, source }) => [
    `${address} is local to ${source}, and nothing listens there`,
    "To reach another service, connect to its name.",
  ],
  noReply: ({ address }) => [`${address} neither responds to an empty datagram nor refuses it, which is normal for UDP`],
};

export function renderFinding(step: ConnectionStep["step"], finding: Finding): ConnectionStep {
  const [text, fix] = (catalogue[finding.code] as (finding: Finding) => Texts)(finding);
  return { step, ...finding, text, fix };
}

function untestedTexts({ reason, subject, error }: Untested): Texts {
  const texts: Record<Untested["reason"], Texts> = {
    forbidden: [`testing from ${subject} needs the permission of "mesolite exec"`],
    notRunning: [`${subject} has no running task to test from`],
    oldAgent: [`the agent on ${subject} is too old to test connections`, `Upgrade ${subject}.`],
    agentFailed: [`the test on ${subject} failed: ${error}`, `Try again, or check the agent on ${subject}.`],
  };
  return texts[reason];
}

function seeCause(id: string): string {
  return `Run "mesolite explain ${id}" to see why.`;
}

function statesText(states: Readonly<Record<string, number>>): string {
  return list(Object.entries(states).map(([state, count]) => `${count} ${state === "notReady" ? "not ready" : state}`));
}

type Instances = Pick<Extract<Finding, { code: "notListening" }>, "service" | "host" | "failing" | "tested">;

function instanceText({ service, host, failing, tested }: Instances): string {
  return failing === tested ? service : `${service} on ${host} (${failing} of ${tested} tested instances)`;
}
