/** Gathers the facts about a connection from the agents, in two rounds: the name, and then the connections and listeners. */
import type { ConnectionExplanation } from "@mesolite/api";
import {
  err,
  type NetworkProbe,
  type NetworkProbeReport,
  ok,
  parseIpv4,
  type Resolution,
  type SocketAddress,
} from "@mesolite/base";
import type { CanView, MarathonState } from "@mesolite/marathon";
import {
  addressesIn,
  type AuthorizedSource,
  type ConnectionFacts,
  connectionVerdict,
  type Destination,
  findTarget,
  nameOf,
  type Probed,
  type ProbedTask,
} from "@mesolite/marathon/connection";
import { inSlices } from "../in-slices.ts";

export interface ProbingAgents {
  probe(task: ProbedTask, probe: Omit<NetworkProbe, "frameworkId" | "taskId">): Promise<Probed<NetworkProbeReport>>;
  /** Resolves to undefined if the master does not report an IPv4 address. */
  ipOf(agentId: string): Promise<string | undefined>;
}

interface ConnectionTest {
  readonly state: MarathonState;
  readonly canView: CanView;
  readonly destination: Destination;
  readonly agents: ProbingAgents;
}

export async function testConnection(test: ConnectionTest, sources: readonly AuthorizedSource[]): Promise<ConnectionExplanation> {
  return connectionVerdict(await Promise.all(sources.map((source) => factsOf(test, source))));
}

async function factsOf(
  { state, canView, destination, agents }: ConnectionTest,
  source: AuthorizedSource,
): Promise<ConnectionFacts> {
  const { port, protocol } = destination;
  const forbidden = err({ reason: "forbidden", subject: source.id } as const);
  const fromSource = async (probe: Pick<NetworkProbe, "name" | "connect" | "access">): Promise<Probed<NetworkProbeReport>> => {
    if (!source.task) return err({ reason: "notRunning", subject: source.id });
    return source.mayProbe ? agents.probe(source.task, { protocol, ...probe }) : forbidden;
  };
  const resolve = async (name: string): Promise<Probed<Resolution>> => {
    if (parseIpv4(name) !== undefined) return ok({ kind: "found", addresses: [name] });
    const report = await fromSource({ name });
    return report.ok ? ok(report.value.resolution ?? { kind: "notFound" }) : report;
  };
  const resolution = await resolve(nameOf(destination));
  const target = await inSlices(findTarget({ state, canView, source, destination, resolution }));
  const backends = target.kind === "service" ? target.backends : [];
  const named = addressesIn(resolution)
    .slice(0, 1)
    .map((address) => ({ address, port }));
  const direct = await Promise.all(
    backends.map(async (backend) => {
      const isRemote = backend.agentId !== source.task?.agentId;
      // A virtual IP does not use the host ports of its own machine, and the firewall may close them to containers.
      const address = backend.address ?? (isRemote ? await agents.ipOf(backend.agentId) : undefined);
      return address === undefined ? undefined : { address, port: backend.port };
    }),
  );
  const connect = [...named, ...direct.filter((one) => one !== undefined)];
  const access = backends.map(({ address, networks }) =>
    source.address !== undefined && address !== undefined && networks.length > 0 ? [{ from: source.address, to: address }] : [],
  );
  const [report, ofBackends] = await Promise.all([
    resolution.ok ? fromSource({ connect, access: access.flat() }) : resolution,
    Promise.all(
      backends.map(async (backend, i) =>
        source.mayProbe ? agents.probe(backend, { protocol, listenPort: backend.listenPort, access: access[i] }) : forbidden,
      ),
    ),
  ]);
  const attemptAt = (to: SocketAddress | undefined) =>
    to && report.ok ? report.value.attempts?.[connect.indexOf(to)] : undefined;
  return {
    network: state.config.network ?? undefined,
    destination,
    source,
    target,
    resolution,
    attempt: report.ok ? ok(attemptAt(named[0])) : report,
    backends: backends.map((backend, i) => {
      const own = ofBackends[i]!;
      return {
        ...backend,
        attempt: attemptAt(direct[i]),
        denial: denialIn(report, source.task, backend.address) ?? denialIn(own, backend, backend.address),
        listeners: own.ok ? ok(own.value.listeners ?? []) : own,
      };
    }),
  };
}

function denialIn(
  report: Probed<NetworkProbeReport>,
  task: ProbedTask | undefined,
  address: string | undefined,
): ConnectionFacts["backends"][number]["denial"] {
  const denial = report.ok ? report.value.denials?.find(({ to }) => to === address) : undefined;
  return denial && task && { host: task.host, reason: denial.message };
}
