// The actions that happen to a project: crashes, power cuts, and the faults of the chaos test.
import { setTimeout as sleep } from "node:timers/promises";
import { failoverSettings } from "../../packages/member-server/src/components/failover-settings.ts";
import { faultPlan } from "../chaos/fault-plan.ts";
import { applyFault } from "../chaos/injector.ts";
import { managedMember } from "../chaos/managed-cluster.ts";
import { eventually } from "../support/eventually.ts";
import type { TestMachine } from "../support/machines/cluster-machines.ts";
import { cutPower, team, waitMs } from "./cluster.ts";
import { killContainer } from "./containers.ts";
import type { Random } from "./random.ts";
import type { Trial } from "./trial.ts";

export async function crashAll(trial: Trial): Promise<void> {
  trial.record("# On the machines, run docker kill for each container of the project.");
  await Promise.all(trial.replicas.map(killContainer));
  await trial.settle();
  await trial.expectRunning();
}

export async function reboot(trial: Trial, random: Random): Promise<void> {
  await restartMachine(trial, random.pick(trial.cluster.servers));
  await trial.expectRunning();
}

export async function restartMachine(trial: Trial, machine: TestMachine): Promise<void> {
  trial.record(`# Cut the power of the machine "${machine.name}", and start it again.`);
  await cutPower(machine);
  await waitForCluster(trial);
}

export async function shutDown(trial: Trial, random: Random): Promise<void> {
  const machine = random.pick(trial.cluster.servers);
  trial.record(`# Shut the machine "${machine.name}" down with SIGPWR, and start it again.`);
  machine.signal("member", "SIGPWR");
  await machine.member?.exited(waitMs);
  await machine.run('test -z "$(docker ps --quiet)" || { docker ps; exit 1; }; sync -f /var/lib/mesolite');
  await cutPower(machine);
  await waitForCluster(trial);
  await trial.expectRunning();
}

/** An event wakes the repair, so this shows that the daemons still follow the rule set after their other faults. */
export async function deleteRules(trial: Trial, random: Random): Promise<void> {
  const machine = random.pick(trial.cluster.servers);
  trial.record(`# On the machine "${machine.name}", delete Mesolite's nftables tables.`);
  // The resolver's table has no effect while the DNS server runs, and is loaded again when it stops.
  const tables = (await machine.run("nft list tables | grep mesolite | grep -v resolver")).trim().split("\n");
  const forEachTable = (verb: string): Promise<string> => machine.run(tables.map((table) => `nft ${verb} ${table}`).join(" && "));
  await forEachTable("delete");
  await eventually("the tables are back", () => forEachTable("list"), 10_000);
  await trial.expectUnchanged();
}

export async function disturbDaemon(trial: Trial, random: Random): Promise<void> {
  await injectFault(trial, random);
  await trial.expectRunning();
}

/** Resolves when the cluster has recovered. */
export async function injectFault(trial: Trial, random: Random): Promise<void> {
  const planned = faultPlan(random.below(1e6), failoverSettings.marathon.zk_session_timeout).next().value;
  const { role, fault, afterMs, durationMs } = planned;
  const { servers } = trial.cluster;
  const machine = role === "agent" ? random.pick(servers) : servers[0];
  const target = `${fault === "cut" ? "the link" : role} of the machine "${machine.name}"`;
  trial.record(`# After ${afterMs} ms, ${fault} ${target} for ${durationMs} ms.`);
  await sleep(afterMs);
  await applyFault(managedMember(machine, role), planned);
  await waitForCluster(trial);
}

async function waitForCluster(trial: Trial): Promise<void> {
  const { laptop, servers } = trial.cluster;
  const isReady = async (): Promise<boolean> => {
    const agents = await laptop.json<{ state: string }[]>("mesolite agents --json");
    return agents.filter(({ state }) => state === "active").length === servers.length;
  };
  await eventually("both agents are active", isReady, waitMs);
  // A daemon may not have noticed the fault yet. Only a launch shows that all of them work again.
  await eventually("another project restarts", () => laptop.run(`mesolite restart /${team}/neighbour/db --force`), waitMs);
  await trial.settle();
}
