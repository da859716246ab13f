/** The English texts of the causes that concern the data in volumes. */
import type { Cause, WithoutText } from "@mesolite/api";

type CauseOf<K extends Cause["kind"]> = WithoutText<Extract<Cause, { kind: K }>>;

/** States that data is missing or that a volume is nearly full, without the commands that give it up or enlarge it. */
export function volumeProblemText(cause: CauseOf<"waitsForData" | "volumeNearlyFull">): string {
  if (cause.kind === "waitsForData") {
    const { isAgentGone, host, diskProblem } = cause;
    if (diskProblem !== undefined) return `${dataName(cause)} is on a disk that agent ${host} cannot use: ${diskProblem}`;
    return `${dataName(cause)} ${isAgentGone ? `was on agent ${host}, which is no longer in the cluster` : `no longer exists on agent ${host}`}`;
  }
  const { volume, host, usedMiB, sizeMiB = 0 } = cause;
  return `the volume "${volume}" on ${host} is ${usedMiB >= sizeMiB ? "full" : "nearly full"}: ${usedMiB} of ${sizeMiB} MiB used`;
}

export function dataName({ volume, instances }: CauseOf<"waitsForData">): string {
  return volume === undefined ? `the data of ${instances} ${instances === 1 ? "instance" : "instances"}` : `the volume ${volume}`;
}

/** Gives the commands for both ways to continue without the original volume. */
export function lostDataRemedy({ target, volumeId, taskId }: CauseOf<"waitsForData">): string {
  if (target === undefined) return 'restore a backup, or delete the volume to start without its data: see "mesolite volumes"';
  const restore = `restore a backup with "mesolite volumes restore ${target}"`;
  if (volumeId === undefined && taskId === "") return restore;
  const consent = volumeId === undefined ? `kill --wipe ${taskId}` : `volumes delete ${volumeId.slice(0, 8)}`;
  return `${restore}, or start without the data with "mesolite ${consent}"`;
}

export function nearlyFullText(cause: CauseOf<"volumeNearlyFull">): string {
  const { target, suggestedMiB, isAtTeamLimit, isCompose } = cause;
  const remedy = isAtTeamLimit
    ? "The disk limit of its team has no room for a larger volume: delete data or unused volumes, or ask an administrator to raise the limit"
    : suggestedMiB === undefined
      ? `Its agent has no room for a larger volume: run "mesolite volumes move ${target}", and then "mesolite volumes resize ${target} SIZE"`
      : `To enlarge it, run "mesolite volumes resize ${target} ${suggestedMiB}MiB"`;
  const file = isCompose ? ". Also set the volume's x-mesolite.size in the Compose file" : "";
  return `${volumeProblemText(cause)}. A task that exceeds the size may be killed. ${remedy}${file}`;
}

export function keptSizeText({ volume, host, sizeMiB, requestedMiB }: CauseOf<"volumeKeepsSize">): string {
  const [has, wanted] = [sizeMiB, requestedMiB].map((size) => (size === undefined ? "no limit" : `${size} MiB`));
  const condition = (requestedMiB ?? Infinity) > (sizeMiB ?? Infinity) ? "its agent and its quota have room" : "its data fits";
  const when = volume.startsWith("/") ? "no job or operation uses it" : "its tasks restart";
  return `the volume "${volume}" on ${host} has ${has}, but the definition requests ${wanted}. It is resized when ${when}, if ${condition} then`;
}

export function newerCopyText({ host, volumeId, target, needsChoice }: CauseOf<"newerVolumeCopy">): string {
  const id = volumeId.slice(0, 8);
  const found = `${host} has the volume ${id}, from a move, restore or import that Marathon's restored state does not know`;
  return needsChoice
    ? `${found}. No task starts until you choose the data: use that copy with "mesolite volumes restore ${target} --from ${id}", or discard it with "mesolite volumes delete ${id}"`
    : `${found}. Tasks start when that machine has reported whether the copy is complete, and no earlier task uses it`;
}

export function oldCopyText({ host, volumeId }: CauseOf<"oldVolumeCopy">): string {
  const id = volumeId.slice(0, 8);
  return `the volume ${id} on ${host} is an old copy, and tasks start when the machine with the newer one returns. If that machine is lost, run "mesolite volumes restore ${id}" for the latest backup, or add "--from ${id}" to continue with the old data`;
}

export function divergedText({ host, volumeId }: Pick<CauseOf<"divergedCopy">, "host" | "volumeId">): string {
  const id = volumeId.slice(0, 8);
  return `the old copy ${id} on ${host} was written after its replacement, so it may have data that the current copy lacks. Download it with "mesolite volumes export ${id}", and then remove it with "mesolite volumes delete ${id}"`;
}
