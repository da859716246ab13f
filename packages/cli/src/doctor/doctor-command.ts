import { machineName } from "@mesolite/client";
import { fetchText, displayUrl } from "@mesolite/net";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { agentTimeoutMs, queryAgents } from "../cluster/query-agents.ts";
import { agentAt, attempt, bestEffort, marathonAt, masterAt, optional } from "../cluster/request.ts";
import { agentUrl } from "../cluster/credentials.ts";
import { print } from "../terminal/print.ts";
import { CommandError, report } from "../report.ts";
import { appPolicyWarning } from "./app-policies.ts";
import { serverGroupOf } from "../cluster/server-group.ts";
import { checkForgedMessages } from "./forged-messages.ts";
import { checkManagedCluster } from "./managed-cluster.ts";
import { missingAclsWarning } from "./missing-acls.ts";
import { backupWarnings } from "./missing-backups.ts";
import { type Checked, diagnose, type Findings } from "./unauthenticated-access.ts";
import { addOpenPortOptions, checkOpenPorts, namedOpenPorts, reportedOpenPorts } from "./open-ports.ts";
import { checkDowngrade, checkHttpPort, isLoopbackUrl } from "./plain-text.ts";
import { checkZooKeeper } from "./zookeeper-access.ts";

export function addDoctorCommand(program: Command): void {
  const command = program
    .command("doctor")
    .description("Check a cluster for missing authentication, TLS, ACLs and backups, and for firewalls that block containers");
  addOpenPortOptions(command);
  addAddresses(command)
    .addHelpText(
      "after",
      "\nThe exit status is 1 if something is open to unauthenticated clients, if containers cannot reach DNS, virtual IPs or other machines,\nor if the master's flags cannot be read. Warnings about ACLs, app policies, backups and missing programs do not change the exit status.",
    )
    .action((addresses: Addresses) =>
      report(async () => {
        const managed = await checkManagedCluster(command);
        const daemons = await examine(addresses, managed.coversZooKeeper ? async () => ({}) : checkZooKeeper);
        const { marathon } = addresses;
        const hasMarathon = daemons.some(({ kind }) => kind === "marathon");
        const reported = hasMarathon ? await reportedOpenPorts(marathon) : undefined;
        const others = await checkOpenPorts([...namedOpenPorts(command), ...(reported?.ports ?? [])]);
        const unchecked = [...(reported?.unchecked ?? []), ...(others.unchecked ?? []), ...managed.unchecked];
        const { text, hasRisks } = diagnose([...daemons, ...others.daemons], unchecked, managed);
        await print(text + (await appPolicyWarning(marathon)) + (await missingAclsWarning(marathon, daemons)));
        if (hasMarathon) await print(await backupWarnings(marathon));
        if (managed.programs) await print(managed.programs);
        if (managed.network) await print(managed.network.text);
        if (managed.containers) await print(managed.containers.text);
        if (hasRisks || managed.containers?.hasFailures || managed.network?.hasFailures) process.exitCode = 1;
      }),
    );
}

type ZooKeeperCheck = typeof checkZooKeeper;

async function examine(addresses: Addresses, checkNodes: ZooKeeperCheck): Promise<readonly Checked[]> {
  // Some checks send plain HTTP requests, which do not fail over.
  const master = (await serverGroupOf("master", addresses.master)?.locate()) ?? addresses.master;
  const marathon = (await serverGroupOf("marathon", addresses.marathon)?.locate()) ?? addresses.marathon;
  const response = await attempt(masterAt(master).flags());
  if (response.kind === "failed") {
    const prefix = response.isForbidden ? "Authentication and ACLs were not checked: " : "";
    throw new CommandError(prefix + response.message);
  }
  const flags = response.kind === "found" ? response.value : undefined;
  const { risks = [], unchecked = [] } = await checkNodes("master", flags?.["zk"]);
  const findings = { risks: [...(await checkDowngrade(master)), ...risks], unchecked };
  return [
    { kind: "master", name: `master ${displayUrl(master)}`, flags, isReadable: isReadable(master), ...findings },
    ...(await marathonsOf(marathon, checkNodes)),
    ...(await agentsOf(master)),
  ];
}

/**
 * Sends Marathon a request without credentials to find out whether it requires authentication, because Marathon never reports
 * whether --http_credentials is set. Returns an empty list if there is no Marathon.
 */
async function marathonsOf(marathon: string, checkNodes: ZooKeeperCheck): Promise<readonly Checked[]> {
  const url = `${marathon.replace(/^(https?:\/\/)[^/@]*@/, "$1")}/v2/info`;
  const { status } = await fetchText(url, { silenceMs: agentTimeoutMs }).catch(() => ({ status: 0 }));
  if (status === 0) return [];
  const flags: Record<string, string> = status === 401 ? { http_credentials: "set" } : {};
  const { risks = [], unchecked = [] } = await checkMarathonConfig(marathon, checkNodes);
  const findings = { risks: [...(await checkDowngrade(marathon)), ...risks], unchecked };
  return [{ kind: "marathon", name: `marathon ${displayUrl(marathon)}`, flags, isReadable: isReadable(marathon), ...findings }];
}

/** Checks the HTTP port and the ZooKeeper nodes that Marathon reports in its configuration. */
async function checkMarathonConfig(marathon: string, checkNodes: ZooKeeperCheck): Promise<Findings> {
  const response = await attempt(marathonAt(marathon, agentTimeoutMs).info());
  const info = response.kind === "found" ? response.value : undefined;
  const httpPort = info?.http_config?.["http_port"];
  if (typeof httpPort !== "number") {
    const reason = response.kind === "failed" ? response.message : "/v2/info does not show the configuration to this user";
    return { unchecked: [`Marathon's HTTP port and ZooKeeper nodes were not checked: ${reason}`] };
  }
  const { risks = [], unchecked = [] } = await checkNodes("marathon", info?.zookeeper_config?.["zk"]);
  return { risks: [...(marathon.startsWith("https:") ? await checkHttpPort(marathon, httpPort) : []), ...risks], unchecked };
}

/** Whether traffic to this URL crosses a network without TLS. */
function isReadable(url: string): boolean {
  return new URL(url).protocol === "http:" && !isLoopbackUrl(url);
}

async function agentsOf(master: string): Promise<readonly Checked[]> {
  const agents = (await optional(masterAt(master).agents()))?.slaves ?? [];
  const results = await queryAgents(agents, async ({ pid = "" }) => {
    const url = agentUrl(master, pid.replace(/^.*@/, ""));
    const flags = await bestEffort(agentAt(url, agentTimeoutMs).flags());
    if (!flags) return undefined;
    const risks = await Promise.all([checkDowngrade(url), checkForgedMessages(url)]);
    return { flags, isReadable: isReadable(url), risks: risks.flat() };
  });
  return agents.map(({ hostname }, i) => ({
    kind: "agent",
    name: `agent ${machineName(hostname)}`,
    flags: undefined,
    ...results[i],
  }));
}
