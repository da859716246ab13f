/** The routes that take machines out of the cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterWarning, Machine, Removal } from "@mesolite/api";
import {
  checkQuorumWithout,
  keepOnlyMaster,
  machinePrincipal,
  mastersOf,
  publicMachine,
  refuse,
  removeMachine,
  rootPrincipal,
} from "@mesolite/membership";
import { type HttpRequest, jsonResponse } from "@mesolite/net";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { refreshAgentIds } from "../sync/agent-records.ts";
import type { Daemons } from "../sync/daemons.ts";
import type { MasterContext } from "../sync/open-master.ts";
import { booleanParameter, type Caller, type Routes } from "./route.ts";
import { isInQuorum } from "./status-routes.ts";

/** The time for which a request waits for the consequences of its change. */
export const settleTimeoutMs = 20_000;

export interface RemovalContext extends MasterContext {
  readonly daemons: Daemons;
}

export const removalRoutes = {
  removeMachine: async (...args) => jsonResponse(await remove(...args)),
  recoverQuorum: async (...args) => jsonResponse(await recover(...args)),
} satisfies Routes<RemovalContext>;

async function remove(request: HttpRequest, caller: Caller, context: RemovalContext): Promise<Removal> {
  const { store, log } = context;
  const name = request.params.name ?? "";
  const [force, dryRun] = [booleanParameter(request, "force"), booleanParameter(request, "dryRun")];
  const isLeaving = caller.principal === machinePrincipal(name);
  if (caller.role !== "admin" && !isLeaving) throw new ClusterError("forbidden", "Only administrators may remove other machines");
  const before = await store.read();
  const machine = before.machines.find((one) => one.name === name);
  if (!machine)
    throw new ClusterError(
      "machineNotFound",
      `The cluster has no machine named ${name.slice(0, 100)}. Run \`mesolite cluster status\` for a list`,
    );
  orThrow(removeMachine(before, machine.id));
  const masters = mastersOf(before);
  const observations = await context.machines.survey(machine.role === "master" ? masters : [machine]);
  if (context.ensemble && machine.role === "master") {
    const { voters } = await context.ensemble.status();
    const available = zookeeperIds(masters.filter(({ id }) => isInQuorum(observations.get(id)?.report)));
    const expected = zookeeperIds(masters.filter(({ state }) => state === "member"));
    orThrow(checkQuorumWithout(machine, voters.length > 0 ? voters : expected, available));
  }
  if (observations.has(machine.id) && !force && !isLeaving) {
    const advice = "Run `mesolite leave` on that machine, or use --force, which kills its tasks";
    throw new ClusterError("machineResponds", `${name} is still running. ${advice}`);
  }
  await refreshAgentIds(context).catch(() => {}); // If no master leads, the recorded ID is used.
  const removed = publicMachine(store.current.machines.find(({ id }) => id === machine.id) ?? machine);
  if (dryRun) return { removed: [removed], warnings: [] };
  await store.change((state) =>
    machine.role === "master" && mastersOf(state).length !== masters.length
      ? refuse("conflict", "Another master has joined or left during the quorum check. Retry the removal")
      : removeMachine(state, machine.id),
  );
  log.info(`${caller.principal} removed the ${machine.role} machine ${name}`);
  return { removed: [removed], warnings: await settleRemoval(removed, context) };
}

function zookeeperIds(masters: readonly Machine[]): number[] {
  return masters.flatMap(({ zookeeperId }) => zookeeperId ?? []);
}

/** Waits for the masters' loops to act on a removal. Returns the steps that are still unfinished after the timeout. */
async function settleRemoval(
  { name, agentId, zookeeperId }: Machine,
  { store, ensemble }: MasterContext,
): Promise<ClusterWarning[]> {
  const deadlineMs = performance.now() + settleTimeoutMs;
  for (;;) {
    const warnings: ClusterWarning[] = [];
    if (zookeeperId !== undefined && (await ensemble?.status())?.voters.includes(zookeeperId))
      warnings.push({
        code: "stillVoting",
        text: `The ZooKeeper server of ${name} is still a voter. The masters keep trying to remove it`,
      });
    if (agentId !== undefined && store.current.goneAgentIds?.includes(agentId))
      warnings.push({
        code: "agentNotGone",
        text: `The agent of ${name} is not marked as gone yet. The masters keep trying to mark it`,
      });
    if (warnings.length === 0 || performance.now() > deadlineMs) return warnings;
    await sleep(200);
    await store.read(1_000).catch(() => {}); // If this master is the removed one, its loops no longer read the state.
  }
}

async function recover(request: HttpRequest, caller: Caller, context: RemovalContext): Promise<Removal> {
  const { store, replica, ensemble, config, daemons, log } = context;
  const dryRun = booleanParameter(request, "dryRun");
  if (caller.principal !== rootPrincipal(config.name))
    throw new ClusterError(
      "forbidden",
      `Only root on ${config.name} may recover it. Run \`sudo mesolite cluster recover\` on that machine`,
    );
  if (!ensemble)
    throw new ClusterError("conflict", "This cluster uses an existing ZooKeeper ensemble. Repair that ensemble instead");
  const others = mastersOf(store.current).filter(({ id }) => id !== config.id);
  const [canRead, observations] = await Promise.all([store.read().then(Boolean, () => false), context.machines.survey(others)]);
  if (canRead || [...observations.values()].some(({ report }) => isInQuorum(report))) {
    const advice = "To remove a dead master, run `mesolite cluster remove NAME`";
    throw new ClusterError("hasQuorum", `The cluster has a quorum, so it needs no recovery. ${advice}`);
  }
  orThrow(keepOnlyMaster(store.current, config.id, Date.now()));
  const warnings = others
    .filter(({ id }) => observations.has(id))
    .map(({ name }) => ({
      code: "machineResponds",
      text: `${name} is still running, and is removed too. It can join again later`,
    }));
  if (dryRun) return { removed: others, warnings };
  // ZooKeeper comes first. If its recovery fails, the other masters must not be told that they were removed.
  await daemons.withZooKeeperStopped(async () => {
    const copy = await ensemble.recover().catch((error: Error) => {
      throw new ClusterError("unavailable", `Cannot recover ZooKeeper: ${error.message}`);
    });
    replica.adoptState(orThrow(keepOnlyMaster(store.current, config.id, Date.now())));
    await replica.save();
    log.warn(`Recovered the cluster with ${config.name} as its only master. ZooKeeper's previous data is in ${copy}`);
  });
  await store.read(30_000);
  return { removed: others, warnings };
}
