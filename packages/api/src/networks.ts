/** The networks of the cluster network, and the explanation of a connection over it. */
import { textSchema as text } from "./explain-fields.ts";
import { array, boolean, enumOf, type Fields, type Infer, integer, literal, object, record, string, union } from "./schema.ts";

const networkMember = object(
  {
    id: string("The ID of the app, pod or job."),
    kind: enumOf(["app", "pod", "job"], "The kind of definition."),
    aliases: array(string(), "The names at which the other members reach it. A job has none."),
    addresses: array(string(), "The addresses of its containers that are on the network now."),
  },
  "An app, pod or job on a network.",
).named("NetworkMember");

export const networkListSchema = object(
  {
    range: string("The addresses of the cluster network. Absent if the cluster has none.").optional(),
    isolation: boolean("Whether a container is reachable only from its own networks."),
    networks: array(
      object({
        id: string("The ID of the network, such as `/shop/default`."),
        internal: boolean("Whether all listed members mark it as internal. With only such networks, a container has no way out."),
        members: array(networkMember, "The members that the caller may view."),
        otherGroups: array(
          string(),
          "The top-level groups of the other members, if the network is in a group that the caller may view.",
        ).optional(),
      }),
      "The networks whose group or one of whose members the caller may view, sorted by ID.",
    ),
  },
  "The networks of Marathon's apps, pods and jobs.",
).named("NetworkList");

export const connectionQuerySchema = object(
  {
    from: string("The ID of the app, pod or job that connects."),
    to: string("`HOST:PORT` or `HOST:PORT/udp`. The host is a name, an IPv4 address, or the ID of an app or pod."),
  },
  "A connection to test.",
).named("ConnectionQuery");

export const connectionSteps = ["name", "network", "link", "health", "listener"] as const;

const step = enumOf(connectionSteps, "A step of a connection.");
const name = string("The host of the target.");
const source = string("The ID of the source.");
const service = string("The ID of the app or pod.");
const address = string("An address and a port.");
const port = string("A port, with `/udp` unless it is a TCP port.");
const networks = array(string(), "Network IDs.");
const machines = { from: string("The machine of the source."), to: string("The machine of the target.") };
const states = record(integer(), "The number of instances in each state.");
const instances = {
  service,
  port,
  host: string("The machine of the first such instance."),
  failing: integer("The number of tested instances that fail."),
  tested: integer("The number of tested instances."),
};

function finding<const Code extends string, F extends Fields>(code: Code, description: string, fields: F) {
  const status = enumOf(
    ["ok", "warning", "failed", "unknown", "skipped"],
    "`warning`: a problem that does not prevent the connection. `unknown`: the step could not be tested.",
  );
  return object({ step, status, code: literal(code), text, fix: string("The remedy, in English.").optional() }).extend(
    fields,
    description,
  );
}

const connectionStep = union(
  [
    finding("notReached", "An earlier step has failed.", {}),
    finding("notApplicable", "The target is not an app or pod that the caller may view.", {}),
    finding("untested", "An agent did not run its test.", {
      reason: enumOf(["forbidden", "notRunning", "oldAgent", "agentFailed"], "Why there was no test."),
      subject: string("The ID of the source, or the machine of the agent."),
      error: string("The error of the agent.").optional(),
    }),
    finding("isAddress", "The target is an address.", { name }),
    finding("resolved", "The name resolves.", {
      name,
      addresses: array(string(), "Some addresses."),
      service: service.optional(),
    }),
    finding("named", "The name belongs to a service.", { name, service }),
    finding("unknownName", "The name does not resolve.", { name, suggestions: array(string(), "Similar names.") }),
    finding("needsFullName", "The source cannot use the short name.", { name, source, dnsName: string("The full name.") }),
    finding("resolverFailed", "The DNS server fails, or lacks the name of a service.", {
      name,
      from: machines.from,
      server: string("The DNS server that fails.").optional(),
    }),
    finding("sharedNetwork", "Source and target have a network in common.", { networks }),
    finding("notIsolated", "Isolation does not apply to the connection.", {
      reason: enumOf(["isolationOff", "outside", "openPort"], "Why it does not apply."),
    }),
    finding("noSharedNetwork", "Source and target have no network in common.", {
      source,
      service,
      sourceNetworks: networks,
      networks,
    }),
    finding("withdrawnNetwork", "A policy keeps one side off the common network.", { service, reason: string("The denial.") }),
    finding("notJoined", "An instance is not on the network of its definition.", { service, networks }),
    finding("internal", "The source is only on internal networks.", { source, networks }),
    finding("unavailableTarget", "The target does not exist, or it is isolated and the caller may not view it.", {
      name,
      source,
    }),
    finding("portNotForwarded", "The target is reachable only on other ports.", {
      service,
      port,
      ports: array(string(), "Those."),
    }),
    finding("filtered", "The packet filter of a machine denies what the networks allow.", {
      host: string("The machine."),
      reason: string("The denial."),
    }),
    finding("dropped", "The networks allow the connection, but it fails.", { address, ...machines }),
    finding("sameMachine", "Source and target are on one machine.", { from: machines.from }),
    finding("linkUp", "The machines reach each other.", {
      from: machines.from,
      hosts: array(string(), "The target's machines."),
    }),
    finding("linkDown", "The machines do not reach each other.", { ...machines, port: integer("The UDP port.").optional() }),
    finding("noResponse", "An address outside the cluster network does not respond.", { address, from: machines.from }),
    finding("serving", "Instances of the target receive traffic.", { service, states }),
    finding("notServing", "No instance of the target has passed its checks.", { service, states }),
    finding("notRunning", "The source or the target has no task.", {
      service,
      isScaledToZero: boolean("Whether it wants none."),
    }),
    finding("listening", "The tested instances listen on the port.", { service, port, tested: instances.tested }),
    finding("notListening", "An instance does not listen on the port.", { ...instances, ports: array(string(), "Its ports.") }),
    finding("wrongInterface", "An instance listens on another address.", { ...instances, address: string("That address.") }),
    finding("accepted", "The target has accepted the connection.", { address }),
    finding("refused", "The target has refused the connection.", { address }),
    finding("ownLoopback", "The target is the source's own loopback address, where nothing listens.", { address, source }),
    finding("noReply", "A UDP target has neither responded nor refused.", { address }),
  ],
  "The result of one step of a connection.",
).named("ConnectionStep");

export const connectionExplanationSchema = object(
  {
    from: source,
    to: string("The target."),
    works: boolean("Whether a test has confirmed the connection. False without `failedStep` means that it could not be tested."),
    failedStep: step.describe("The first step that fails.").optional(),
    steps: array(connectionStep, "All five steps, in order."),
  },
  "Whether a connection works, and otherwise why it fails.",
).named("ConnectionExplanation");

export type NetworkList = Infer<typeof networkListSchema>;
export type NetworkMember = Infer<typeof networkMember>;
export type ConnectionQuery = Infer<typeof connectionQuerySchema>;
export type ConnectionStep = Infer<typeof connectionStep>;
export type ConnectionExplanation = Infer<typeof connectionExplanationSchema>;
