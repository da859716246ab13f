/** `cluster remove` and `cluster recover`. Each first sends a dry run, so that it asks only about a change that is allowed. */
import type { Machine, Removal, Volume } from "@mesolite/api";
import { ClusterClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { layoutOf } from "@mesolite/member-server/layout";
import { machineUrl } from "@mesolite/membership";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { trustOnly } from "../contexts/apply-context.ts";
import { machineDirOf, readMachineContext } from "../contexts/machine-context.ts";
import { lostDataAdvice } from "../drain/evacuation-text.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { cleanText, print } from "../terminal/print.ts";
import { volumeText } from "../volumes/volume.ts";
import { clusterRequest } from "./cluster-request.ts";

export interface RemoveOptions extends Addresses, ConfirmOptions {
  readonly force?: true;
}

export interface RecoverOptions extends ConfirmOptions {
  readonly dir?: string;
}

const unchanged = "The cluster is unchanged.";
/** A recovery waits for the old quorum, copies ZooKeeper's data, and waits for the new quorum. */
const recoveryTimeoutMs = 120_000;

export async function removeMachine(client: ClusterClient, name: string, options: RemoveOptions): Promise<void> {
  const { force } = options;
  const { removed } = await clusterRequest(client.removeMachine(name, { force, dryRun: true }));
  for (const machine of removed) await print(await consequencesText(machine, options.marathon), process.stderr);
  await requireConfirmation(`Remove ${name} permanently?`, unchanged, options);
  const removal = await clusterRequest(client.removeMachine(name, { force }));
  await print(`Removed ${name} from the cluster, and revoked its identity.\n`);
  await printWarnings(removal);
}

async function consequencesText({ name, role, ip, agentId }: Machine, marathon: string): Promise<string> {
  const all = await bestEffort(marathonAt(marathon).volumes.list());
  const volumes = all?.filter((volume) => volume.agentId === agentId || volume.host === ip) ?? [];
  const lines = [`This removes the ${role} machine ${name} (${ip}). Its agent is marked as gone, so its tasks cannot return.`];
  if (!all) lines.push("Marathon does not respond, so the persistent volumes on this machine cannot be listed.");
  if (volumes.length > 0) lines.push("The cluster loses these persistent volumes. Their files stay on the machine's disk:");
  const volumeLines = volumes.map(
    (volume) => `  ${cleanText(volume.name ?? volume.appId)}: ${volumeText(volume)}; ${cleanText(otherCopyText(volume))}`,
  );
  const isUsed = volumes.some(({ state }) => state !== "retained" && state !== "deleting");
  const advice = isUsed ? [lostDataAdvice, `If the machine still runs, first run "mesolite drain ${name} --move-volumes".`] : [];
  const hostData =
    'Apps with data in a host path there do not start elsewhere by themselves; "mesolite explain APP" says what to do.';
  return `${[...lines.map(cleanText), ...volumeLines, ...advice.map(cleanText), hostData].join("\n")}\n`;
}

function otherCopyText({ retainedBecause, lastBackupAt }: Volume): string {
  if (retainedBecause === "moved" || retainedBecause === "replaced") return "an old copy";
  return lastBackupAt === undefined ? "no known backup" : `last backup at ${lastBackupAt}`;
}

export async function recoverCluster(options: RecoverOptions): Promise<void> {
  const dir = machineDirOf(options.dir);
  const { ca, principal, secret } = readMachineContext(dir);
  const { readMachineConfig } = await import("@mesolite/member-server");
  const config = await readMachineConfig(layoutOf(dir));
  if (config?.role !== "master" || ca === undefined || principal === undefined || secret === undefined)
    throw new CommandError(`${dir} is not the directory of a master. Run this command on a surviving master machine`);
  trustOnly(ca);
  const url = machineUrl(config, "cluster");
  const client = new ClusterClient({
    url,
    credential: { principal, secret },
    transport: nodeTransport,
    timeoutMs: recoveryTimeoutMs,
  });
  await client.whoami({ signal: AbortSignal.timeout(10_000) }).catch((error: Error) => {
    throw new CommandError(`The member daemon of this machine must be running for a recovery. ${error.message}`);
  });
  const plan = await clusterRequest(client.recover({ dryRun: true }));
  const names = plan.removed.map(({ name }) => cleanText(name)).join(", ");
  const dropped = names === "" ? "" : ` These masters are removed from the cluster: ${names}.`;
  await print(
    `${config.name} becomes the only master.${dropped} Changes that had not reached ${config.name} are lost.\n`,
    process.stderr,
  );
  await printWarnings(plan);
  await requireConfirmation("Recover the cluster?", unchanged, options);
  await clusterRequest(client.recover());
  await print(
    `The cluster has a quorum again, with ${config.name} as its only master. Add masters with "mesolite join-token master".\n`,
  );
  if (names === "") return;
  await print('A removed master returns with its persistent volumes when you run "mesolite join" on it.\n');
  await print('If it is lost for good, run "mesolite cluster remove NAME", and "mesolite volumes restore APP" for their apps.\n');
}

async function printWarnings({ warnings }: Removal): Promise<void> {
  for (const { text } of warnings) await print(`Warning: ${cleanText(text)}\n`, process.stderr);
}
