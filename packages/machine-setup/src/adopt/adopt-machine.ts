/** Performs the steps of `--adopt` up to the start of the member daemon, and those of `--adopt --undo`. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { storeKeys } from "@mesolite/marathon";
import { adoptedRegistry } from "@mesolite/master";
import { type ClusterState, hostAndPort, marathonPrincipal, newNetwork, validateClusterState } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import {
  type Layout,
  type MachineConfig,
  readClusterKeys,
  readJsonFile,
  readMachineConfig,
  required,
  saveAdoptedStores,
  writeJson,
} from "@mesolite/member-server/parts";
import { requireRoot, setUpLockedMachine, setUpMachine, withSetupLock } from "../setup/set-up-machine.ts";
import type { SetupRequest } from "../setup/setup-request.ts";
import { tearDown } from "../setup/tear-down.ts";
import { placeFence, readElection, removeFence } from "./fence.ts";
import { frameworkIdIn } from "./inspect-cluster.ts";
import { type Journal, journalPath, readJournal, removeJournal, writeJournal } from "./journal.ts";
import { restartDaemons, stopDaemons, takeOverMachine } from "./machine/index.ts";
import { copyArtifacts, oldArtifactDir, oldDaemon, oldElection, oldSecretKey, readOldStore } from "./old-state.ts";
import type { ClusterPlan } from "./plan.ts";
import { alreadyAdoptedText, prepareAdoption, prepareResumption, refuseProblems, setupRequestOf } from "./prepare-adoption.ts";
import { type AdoptionStep, adoptionSteps, startRefusal, undoRefusal, type UndoStep, undoSteps } from "./steps.ts";

export interface AdoptionOptions {
  /** The value of `--adopt-dir`. */
  readonly from: string | undefined;
  readonly isDryRun: boolean;
  readonly show: (plan: ClusterPlan) => Promise<void>;
  /** @throws to cancel */
  readonly confirm: () => Promise<void>;
}

/** @returns undefined after a dry run. @throws StartError or ClusterError */
export async function adoptMachine(request: SetupRequest, options: AdoptionOptions): Promise<MachineConfig | undefined> {
  const { goal, layout, report } = request;
  requireRoot(request);
  const before = await readJournal(layout);
  const isSetUp = existsSync(layout.machine);
  if (!before && isSetUp)
    throw new StartError(`${layout.dir} already belongs to a managed cluster. Run the command without --adopt`);
  if (before?.phase === "finished") {
    if (!isSetUp)
      throw new StartError(
        `This machine was adopted and has left its cluster, so its old state is outdated. To adopt it again anyway, delete ${journalPath(layout)}`,
      );
    report("This machine is already adopted");
    if (options.isDryRun) return undefined;
    // The command that adopted a machine also restarts it, and its flags must not replace those from the old daemons.
    return setUpMachine({
      ...request,
      flags: request.flags && setupRequestOf(request, { ...before, givenFlags: request.flags }).flags,
    });
  }
  if (before && (before.phase === "undoing" || before.command !== goal.command)) throw new StartError(startRefusal(before) ?? "");
  if (before) report("Resuming an interrupted adoption");
  const journal = await (before ? prepareResumption(request, before, options.from) : prepareAdoption(request, options.from));
  await options.show(journal.plan);
  refuseProblems(journal.plan.problems);
  if (options.isDryRun) return undefined;
  if (!before) await options.confirm();
  return withSetupLock(layout, async () => {
    if ((await readJournal(layout))?.phase !== before?.phase || existsSync(layout.machine) !== isSetUp)
      throw new StartError(`Another command has changed ${layout.dir} in the meantime. Run this command again`);
    const steps = stepsOf(setupRequestOf(request, journal), journal, before === undefined);
    for (const step of adoptionSteps[journal.command]) await steps[step]();
    return configOf(layout);
  });
}

function stepsOf(request: SetupRequest, journal: Journal, isFirstRun: boolean): Record<AdoptionStep, () => Promise<unknown>> {
  const { layout, report } = request;
  const { survey, id } = journal;
  return {
    record: () => writeJournal(layout, journal),
    enroll: () =>
      setUpLockedMachine(request).catch(async (error: unknown) => {
        if (isFirstRun && !existsSync(layout.machine)) await removeJournal(layout);
        throw error;
      }),
    // The master goes first, here and in the next step, so that it starts no failover timeout for Marathon.
    async fence() {
      const { ip, ports } = await configOf(layout);
      const [masters, marathons] = [oldElection(survey, "master"), oldElection(survey, "marathon")];
      const fence = masters && (await placeFence(masters, `${id} ${ip}`));
      if (fence?.startsWith(`${id} `) === false)
        throw new StartError(`${alreadyAdoptedText(fence)}, after \`mesolite init --adopt --undo\``);
      // The old Marathons report this address as their leader's.
      if (marathons) await placeFence(marathons, hostAndPort(ip, ports.marathon));
      if (masters ?? marathons) report("The old masters and Marathons no longer lead");
    },
    async stopDaemons() {
      await stopDaemons(survey, ["master"], request);
      await stopDaemons(survey, ["marathon", "agent", "dns", "proxy"], request);
    },
    copyStores: () => copyStores(layout, journal),
    async takeOver() {
      const artifacts = oldArtifactDir(survey);
      if (artifacts && (await configOf(layout)).role === "master")
        await copyArtifacts(artifacts, join(layout.workDir("marathon"), "artifacts"));
      await takeOverMachine(survey, request);
    },
    finish: () => writeJournal(layout, { ...journal, phase: "finished" }),
  };
}

async function configOf(layout: Layout): Promise<MachineConfig> {
  return required(layout.machine, await readMachineConfig(layout));
}

/** Adds the old state to the files from which the member daemon fills the new ZooKeeper. */
async function copyStores(layout: Layout, { id, survey, plan }: Journal): Promise<void> {
  const atMs = Date.now();
  const [registry, store] = await Promise.all([readOldStore(survey, "master"), readOldStore(survey, "marathon")]);
  if (registry.size === 0)
    throw new StartError("The old master's registry has disappeared. Restore it, and run the command again");
  const keys = required(layout.clusterKeys, await readClusterKeys(layout));
  await writeJson(layout.clusterKeys, { ...keys, secretKey: oldSecretKey(survey)?.toString("base64") });
  const created = required(layout.seed, await readJsonFile(layout.seed, validateClusterState));
  const settings = { overrides: {}, history: [], values: plan.settings };
  // As after an upgrade, isolation would cut adopted apps off from each other at their next restart.
  const network = survey.network ?? { ...newNetwork, isolatesByDefault: false };
  const state: ClusterState = {
    ...created,
    settings,
    network: { ...network, range: network.range ?? created.network?.range },
    goneAgentIds: survey.retiredAgentIds,
    adoption: { id, atMs, masters: plan.masters },
  };
  for (const path of [layout.state, layout.seed]) await writeJson(path, state);
  const marathonId = frameworkIdIn(store);
  const frameworks = [...plan.frameworks, ...(marathonId ? [{ id: marathonId, principal: marathonPrincipal }] : [])];
  const marathon = new Map([...store, [storeKeys.adopted, Buffer.from("true")]]);
  await saveAdoptedStores(layout, { createdAtMs: atMs, state, marathon, master: adoptedRegistry(registry, frameworks, atMs) });
}

export interface UndoOptions extends Pick<AdoptionOptions, "confirm"> {
  /** Takes a machine that has joined out of the new cluster, and stops its managed daemons. */
  readonly leave: () => Promise<void>;
}

/** @throws StartError */
export async function undoAdoption(request: SetupRequest, { confirm, leave }: UndoOptions): Promise<void> {
  const { layout, report } = request;
  const journal = await readJournal(layout);
  if (!journal) throw new StartError(`There is no adoption to undo in ${layout.dir}`);
  const { survey, id, command } = journal;
  const [config, state] = await Promise.all([readMachineConfig(layout), readJsonFile(layout.state, validateClusterState)]);
  if (command === "init" && journal.phase === "finished" && !state)
    throw new StartError("This machine has left the new cluster, which may still be running. See docs/classic/adopt.md#go-back");
  const others = (state?.machines ?? []).filter((machine) => machine.id !== config?.id).map(({ name }) => name);
  const refusal = undoRefusal(journal, oldDaemon(survey, "agent") !== undefined, others);
  if (refusal !== undefined) throw new StartError(refusal);
  const [masters, marathons] = command === "init" ? [oldElection(survey, "master"), oldElection(survey, "marathon")] : [];
  // This also shows that the old ZooKeeper still works, before the new cluster is given up.
  const isOwnFence = !masters || (await readElection(masters)).fence?.startsWith(`${id} `);
  await confirm();
  const steps: Record<UndoStep, () => Promise<void>> = {
    recordUndo: () => withSetupLock(layout, () => writeJournal(layout, { ...journal, phase: "undoing" })),
    async leave() {
      if (!config) return;
      if (command === "join") return leave();
      const kept = await withSetupLock(layout, () => tearDown({ ...request, config, isRemoved: false }));
      report(`The data and the keys of the new cluster are kept in ${kept}`);
    },
    async unfence() {
      for (const election of [marathons, masters]) if (election && isOwnFence) await removeFence(election);
    },
    async restartDaemons() {
      for (const line of await restartDaemons(survey, request)) report(line);
    },
    forget: () => removeJournal(layout),
  };
  for (const step of undoSteps) await steps[step]();
}
