/** The routes that take machines out of the cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterWarning, Machine, Removal } from "@mesolite/api";
import {
  keepOnlyMaster,
  knownMachines,
  machinePrincipal,
  mastersOf,
  planRecovery,
  planRemoval,
  publicMachine,
  rootPrincipal,
  type Survey,
} from "@mesolite/membership";
import { type HttpRequest, jsonResponse } from "@mesolite/net";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { makeOnlyVoter, runRepair } from "../enrollment/run-repair.ts";
import { refreshAgentIds } from "../sync/agent-records.ts";
import type { Daemons } from "../sync/daemons.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { requireOtherCopies } from "./artifact-copies.ts";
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
  const machine = knownMachines(before).find((one) => one.name === name);
  if (!machine)
    throw new ClusterError(
      "machineNotFound",
      `The cluster has no machine named ${name.slice(0, 100)}. Run \`mesolite cluster status\` for a list`,
    );
  const facts = {
    ...(await survey(machine.role === "master" ? mastersOf(before) : [machine], context)),
    surveyed: before,
    voters: (await context.ensemble?.status())?.voters ?? [],
    mayBeRunning: force || isLeaving,
  };
  orThrow(planRemoval(before, machine, facts));
  if (machine.role === "master" && facts.responding.includes(machine.id)) await requireOtherCopies(context.marathon(), machine);
  await refreshAgentIds(context).catch(() => {}); // If no master leads, the recorded ID is used.
  const removed = publicMachine(store.current.machines.find(({ id }) => id === machine.id) ?? machine);
  if (dryRun) return { removed: [removed], warnings: [] };
  await store.change((state) => planRemoval(state, machine, facts));
  log.info(`${caller.principal} removed the ${machine.role} machine ${name}`);
  return { removed: [removed], warnings: await settleRemoval(removed, context) };
}

async function survey(machines: readonly Machine[], context: MasterContext): Promise<Survey> {
  const observations = await context.machines.survey(machines);
  const responding = [...observations.keys()];
  return { responding, inQuorum: responding.filter((id) => isInQuorum(observations.get(id)?.report)) };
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
  const [own, { responding, inQuorum }] = await Promise.all([
    store.read().then(
      () => [config.id],
      () => [],
    ),
    survey(others, context),
  ]);
  const plan = orThrow(planRecovery(store.current, config.id, { responding, inQuorum: [...own, ...inQuorum] }));
  const removal = { ...plan, warnings: [...plan.warnings, ...((await daemons.lossRecovery?.recoveryWarnings()) ?? [])] };
  if (dryRun) return removal;
  await daemons.withZooKeeperStopped(() =>
    runRepair(
      "recover",
      context,
      {},
      {
        makeOnlyVoter: () => makeOnlyVoter(context, daemons.lossRecovery ?? ensemble),
        saveState: () => {
          replica.adoptState(orThrow(keepOnlyMaster(store.current, config.id, Date.now())));
          return replica.save();
        },
      },
    ),
  );
  log.warn(`Recovered the cluster with ${config.name} as its only master`);
  await store.read(30_000);
  return removal;
}
