/** Checks the parts that only a cluster from `mesolite init` has: the cluster API, and the ZooKeeper that it manages. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, isIPv6 } from "node:net";
import type { ClusterStatus } from "@mesolite/api";
import { clusterTls, fetchText } from "@mesolite/net";
import type { Command } from "commander";
import { targetOf } from "../cluster/addresses.ts";
import { agentTimeoutMs, queryAgents } from "../cluster/query-agents.ts";
import { attempt } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterNetworkFindings } from "./cluster-network.ts";
import { checkContainerNetworks, type ContainerFindings } from "./container-network.ts";
import { checkDowngrade } from "./plain-text.ts";
import { headOf, type OtherServer, type Risk } from "./unauthenticated-access.ts";
import { checkZooKeeper } from "./zookeeper-access.ts";
import { cleanText } from "../terminal/print.ts";

export interface ManagedFindings {
  readonly servers: readonly OtherServer[];
  readonly unchecked: readonly string[];
  /** The parts that were checked, for the summary. */
  readonly checked: readonly string[];
  /** Whether the findings cover the ZooKeeper nodes of the master and Marathon. */
  readonly coversZooKeeper: boolean;
  /** Lines about the programs and the optional parts that machines lack. */
  readonly programs?: string;
  readonly containers?: ContainerFindings;
  readonly network?: ContainerFindings;
}

type Member = ClusterStatus["machines"][number];

/** Returns no findings for a cluster without a cluster API. */
export async function checkManagedCluster(command: Command): Promise<ManagedFindings> {
  const context = targetOf(command).selected?.context;
  const client = clusterClientOf(command);
  const outcome = await attempt(Promise.all([client.status(), client.addresses()]));
  if (outcome.kind !== "found" || !Array.isArray(outcome.value[0]?.machines)) {
    const isExpected = outcome.kind === "failed" && context?.clusterId !== undefined;
    const unchecked = isExpected ? [`The cluster API was not checked: ${outcome.message}`] : [];
    return { servers: [], unchecked, checked: [], coversZooKeeper: false };
  }
  const [{ machines, quorum, warnings }, { zookeeper }] = outcome.value;
  const risks = await queryAgents(machines, checkMemberDaemon);
  const silent = machines.filter((_, index) => risks[index] === undefined).map(({ name }) => name);
  const count = machines.length - silent.length;
  const { caFile } = clusterTls().settings;
  const ca = context?.ca ?? (caFile && readFileSync(caFile.path, "utf8"));
  const isFirewalled =
    quorum.isManaged && (context?.loginUrl !== undefined || (quorum.hasQuorum && !(await reachesZooKeeper(machines))));
  const ensemble = isFirewalled
    ? { risks: [], unchecked: [firewalledText] }
    : await checkEnsemble(zookeeper, quorum.isManaged ? ca : undefined);
  const isEnsembleChecked = ensemble.unchecked.length === 0;
  return {
    servers: [
      ...machines.map((machine, index) => ({ name: `cluster API ${urlOf(machine)}`, risks: risks[index] ?? [] })),
      ...machines.map((machine) => ({ name: `ZooKeeper on ${machine.name}`, risks: plainPortRisks(machine) })),
      { name: `ZooKeeper ${zookeeper.replace(/\/mesos$/, "")}`, risks: ensemble.risks },
    ],
    unchecked: [
      ...(silent.length > 0 ? [`The cluster API was not checked on ${headOf(silent)}: no response.`] : []),
      ...ensemble.unchecked,
    ],
    checked: [
      `the cluster API on ${count === 1 ? "1 machine" : `${count} machines`}`,
      ...(isEnsembleChecked ? [quorum.isManaged ? "ZooKeeper (over TLS)" : "ZooKeeper"] : []),
    ],
    coversZooKeeper: true,
    programs: missingProgramsText(machines) + unavailableText(warnings),
    network: clusterNetworkFindings(outcome.value[0]),
    containers: await checkContainerNetworks(
      client,
      machines.filter(({ report }) => report).map(({ name }) => name),
    ),
  };
}

function missingProgramsText(machines: readonly Member[]): string {
  const lines = Object.entries({ restic: "backed up or restored", rsync: "moved" }).map(([program, action]) => {
    const names = machines.filter(({ report }) => report?.missingPrograms?.includes(program)).map(({ name }) => name);
    return names.length === 0
      ? ""
      : `Warning: volumes cannot be ${action} on ${headOf(names)}. Run there: sudo apt install ${program}\n`;
  });
  return lines.join("");
}

function unavailableText(warnings: ClusterStatus["warnings"] = []): string {
  return warnings
    .map(({ code, text }) => (code === "partFailing" || code === "agentDrained" ? `Warning: ${cleanText(text)}\n` : ""))
    .join("");
}

function urlOf({ ip, ports }: Member): string {
  return `https://${isIPv6(ip) ? `[${ip}]` : ip}:${ports.cluster}`;
}

/** Sends requests without credentials. Returns undefined if the member daemon does not respond. */
async function checkMemberDaemon(machine: Member): Promise<readonly Risk[] | undefined> {
  const url = urlOf(machine);
  const paths = machine.role === "master" ? ["/machine", "/status", "/users", "/join-tokens"] : ["/machine"];
  const risks: Risk[] = [];
  for (const path of paths) {
    const response = await fetchText(`${url}/v2/cluster${path}`, { silenceMs: agentTimeoutMs }).catch(() => undefined);
    if (response === undefined) return undefined;
    if (response.status < 300)
      risks.push({ risk: `read /v2/cluster${path}`, remedy: "check which program listens on this port" });
  }
  return [...risks, ...(await checkDowngrade(url))];
}

function plainPortRisks({ report }: Member): readonly Risk[] {
  const port = report?.zookeeperPlainPort;
  if (port === undefined) return [];
  return [{ risk: `connect to port ${port} without TLS`, remedy: "run init or join again without --zookeeper.plain_port" }];
}

const firewalledText = "ZooKeeper is not reachable from this computer, as recommended. To check it, run doctor on a master.";

async function reachesZooKeeper(machines: readonly Member[]): Promise<boolean> {
  const reaches = ({ ip, ports }: Member): Promise<boolean> => {
    const socket = connect(ports.zookeeper, ip);
    return once(socket, "connect", { signal: AbortSignal.timeout(agentTimeoutMs) })
      .then(Boolean, () => false)
      .finally(() => socket.destroy());
  };
  return (await Promise.all(machines.filter(({ role }) => role === "master").map(reaches))).includes(true);
}

/** @param masters the zk:// address of the masters' nodes, beside which the others are */
async function checkEnsemble(masters: string, ca: string | undefined): Promise<{ risks: Risk[]; unchecked: string[] }> {
  const findings = await Promise.all(
    (["master", "marathon", "cluster"] as const).map((owner) =>
      checkZooKeeper(owner, owner === "master" ? masters : masters.replace(/mesos$/, owner), ca),
    ),
  );
  return { risks: findings.flatMap(({ risks = [] }) => risks), unchecked: findings.flatMap(({ unchecked = [] }) => unchecked) };
}
