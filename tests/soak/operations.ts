// The actions that operate on a running service without changing its files.
import { curlCommand } from "./cluster.ts";
import { pickService, serviceOf } from "./edits.ts";
import type { Service } from "./model.ts";
import type { Random } from "./random.ts";
import { applyTwice } from "./releases.ts";
import { Finding } from "./transcript.ts";
import type { Trial } from "./trial.ts";

export async function restart(trial: Trial, random: Random): Promise<void> {
  await trial.run(`mesolite restart ${trial.appOf(pickService(trial.project, random))}`);
  await trial.expectRunning();
}

export async function scaleAndReturn(trial: Trial, random: Random): Promise<void> {
  const { project } = trial;
  const service = pickService(project, random);
  const scaled = structuredClone(project);
  const replicas = service.replicas + random.pick([-1, 1]);
  serviceOf(scaled, service.id).replicas = replicas;
  await trial.run(`mesolite scale ${trial.appOf(service)} ${replicas}`);
  await trial.expectRunning(scaled);
  await trial.write();
  await trial.run(`mesolite scale ${trial.appOf(service)} ${service.replicas}`);
  await trial.expectRunning(project);
}

/** The checkouts keep the outdated file. */
export async function setSecret(trial: Trial, random: Random): Promise<void> {
  const { project, group } = trial;
  const secret = { ...project.secret, value: random.word("secret") };
  await trial.run(`echo ${secret.value} | mesolite secret set ${group.slice(1)}/${secret.name}`);
  await trial.run(`mesolite restart ${trial.appOf(serviceOf(project, "web"))}`);
  await trial.expectRunning({ ...project, secret });
}

export async function putLabels(trial: Trial, random: Random): Promise<void> {
  const curl = curlCommand(trial.cluster, `/v2/apps${trial.appOf(pickService(trial.project, random))}`);
  await trial.run(`${curl} -X PUT --json '{"labels":{"owner":"sales"}}'`);
  await trial.settle();
  await trial.expectRunning();
  await applyTwice(trial, random);
}

export async function execByName(trial: Trial): Promise<void> {
  const service = serviceOf(trial.project, "db");
  if (service.replicas !== 1) return;
  await trial.checkOut(trial.project);
  const { output } = await trial.run(`mesolite exec ${service.name} -- sh -c 'echo $MARATHON_APP_ID'`);
  if (!output.split("\n").includes(trial.appOf(service)))
    throw new Finding([{ rule: "outcome", text: `exec entered ${output}` }]);
  await trial.expectUnchanged();
}

export async function moveVolumes(trial: Trial, random: Random): Promise<void> {
  const service = pickVolumeOwner(trial, random);
  if (!service) return;
  const machineName = (): string | undefined => trial.replicas.find((replica) => replica.service === service.name)?.machine.name;
  const destination = trial.cluster.servers.find(({ name }) => name !== machineName())?.name;
  await trial.run(`mesolite volumes move ${trial.appOf(service)} --to ${destination} --yes`);
  await trial.expectRunning();
  if (machineName() !== destination) throw new Finding([{ rule: "running", text: `${service.name} has not moved` }]);
}

/** A restore gives up the writes since the backup, and only those of this service. */
export async function backUpAndRestore(trial: Trial, random: Random): Promise<void> {
  const service = pickVolumeOwner(trial, random);
  if (!service) return;
  await trial.run(`mesolite volumes backup ${trial.appOf(service)}`);
  await trial.run(`mesolite volumes verify ${trial.appOf(service)}`);
  await trial.expectUnchanged();
  const visible = (): string => JSON.stringify(trial.replicas.find((replica) => replica.service === service.name)?.writes);
  const [savedLedger, savedWrites] = [structuredClone(trial.ledger), visible()];
  await trial.write();
  await trial.run(`mesolite volumes restore ${trial.appOf(service)} --yes`);
  for (const { id } of service.mounts) trial.ledger[id] = savedLedger[id] ?? [];
  await trial.expectRunning();
  if (visible() !== savedWrites)
    throw new Finding([{ rule: "data", text: `the data of ${service.name} differs from its backup` }]);
}

/** Picks a service that has one copy of its data, all of it in volumes. */
function pickVolumeOwner({ project, ledger }: Trial, random: Random): Service | undefined {
  const isEligible = ({ replicas, mounts }: Service): boolean =>
    replicas === 1 && mounts.length > 0 && mounts.every(({ id, kind }) => kind !== "hostPath" && ledger[id]?.length === 1);
  return random.pick(project.services.filter(isEligible));
}
