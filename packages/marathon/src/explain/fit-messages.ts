/** Says why an app cannot use an agent, and which changes would make it fit. */
import type { AgentSize, Amounts, FitChange, Mismatch, Patch, WithoutText } from "@mesolite/api";
import { unreachable } from "@mesolite/base";
import { fieldOf } from "./patch-for-all.ts";
import { amountsText, count, plural } from "./phrases.ts";

type ChangeOf<K extends FitChange["kind"]> = WithoutText<Extract<FitChange, { kind: K }>>;

export function tooLargeText({ hostname, total }: AgentSize, needs: Amounts = {}): string {
  const short = Object.entries(needs).filter(([name, amount]) => amount > (total[name] ?? 0));
  const available = Object.fromEntries(short.map(([name]) => [name, total[name] ?? 0]));
  return `no agent is large enough: a task needs ${amountsText(Object.fromEntries(short))}, and the closest match, ${hostname}, has ${amountsText(available)} in total`;
}

export const freeDiskText =
  "free up disk space on the agent: enlarge the disk, or delete files or volumes. To start a database so that you can delete rows, lower the agent's --min_free_disk";

const scalarNames = {
  InsufficientCpus: "cpus",
  InsufficientMemory: "mem",
  InsufficientDisk: "disk",
  InsufficientGpus: "gpus",
  InsufficientNetworkBandwidth: "network_bandwidth",
} as const;

/** The text is shown after the name of the agent. */
export function mismatchText(mismatch: Mismatch): string {
  switch (mismatch.reason) {
    case "UnfulfilledRole":
      return "held" in mismatch
        ? `the offered resources are ${reservedText(mismatch.held)}, but the app only accepts resources that are ${reservedText(mismatch.accepted)}`
        : `the offer is for role ${mismatch.offered}, but the app has role ${mismatch.wanted}`;
    case "UnfulfilledConstraint":
      if (mismatch.needsPlatform)
        return mismatch.found === undefined
          ? "the agent cannot load stored images or project files: it is Apache Mesos, or it has no --marathon"
          : `the image is built for ${mismatch.needsPlatform.join(" and ")}, but the agent is ${mismatch.found}`;
      if (mismatch.failedPart) return `the agent's ${partNames[mismatch.failedPart]} has failed`;
      if (mismatch.needsNetwork) return "the agent is not on the cluster network";
      if (mismatch.needsDocker) return "the agent cannot run images, because it was started without Docker";
      return `constraint ${mismatch.constraint.join(" ")} is not met (${mismatch.constraint[0]} is ${mismatch.found ?? "not set"})`;
    case "NoCorrespondingReservationFound":
      return "the volumes of the waiting instances are on other agents";
    case "AgentMaintenance":
      return "isDiskFull" in mismatch ? "the agent's disk is full" : "the agent is in or near a maintenance window";
    case "InsufficientCpus":
    case "InsufficientMemory":
    case "InsufficientDisk":
    case "InsufficientGpus":
    case "InsufficientNetworkBandwidth":
      return `not enough ${scalarNames[mismatch.reason]} (needs ${mismatch.wanted}, offered ${mismatch.available})`;
    case "InsufficientPorts":
      if (mismatch.areKept) return "the last host ports are kept for other teams";
      return mismatch.missing.length > 0
        ? `${portList(mismatch.missing)} ${plural(mismatch.missing.length, "is", "are")} in use or outside the agent's port ranges`
        : `not enough ports (needs ${mismatch.wanted}, offered ${mismatch.available})`;
    case "DeclinedScarceResources":
      return "the agent is set aside for apps that request GPUs";
    default:
      return unreachable(mismatch);
  }
}

const partNames = { gpus: "GPU driver", docker: "Docker Engine" };

function reservedText(roles: readonly string[]): string {
  const named = roles.filter((role) => role !== "*").map((role) => `"${role}"`);
  return [
    ...(named.length > 0 ? [`reserved for ${named.join(" and ")}`] : []),
    ...(roles.includes("*") ? ["unreserved"] : []),
  ].join(" or ");
}

export function fitText(change: WithoutText<FitChange>): string {
  switch (change.kind) {
    case "role":
      return `change the role to ${change.to}`;
    case "acceptRoles":
      return `add ${change.add.map((role) => `"${role}"`).join(" and ")} to acceptedResourceRoles`;
    case "scalar":
      return scalarText(change);
    case "ports":
      return portsText(change);
    case "constraint":
      return constraintText(change);
    case "maintenance":
      return change.endMs === undefined
        ? "end the agent's maintenance"
        : `wait until the maintenance ends at ${new Date(change.endMs).toISOString()}`;
    case "upgradeAgent":
      if (change.needsPlatform !== undefined)
        return `use a ${change.needsPlatform} machine of Mesolite, or push the image for the agent's platform`;
      if (change.failedPart)
        return `repair the ${partNames[change.failedPart]}; "mesolite cluster status" and the agent's log show the error`;
      if (change.needsNetwork) return 'add the machine with "mesolite join", or see "mesolite cluster status" if it is a member';
      return 'install Docker, and run "mesolite init", "join" or "up" again, or start the agent with --containerizers=mesos,docker';
    case "freeDisk":
      return freeDiskText;
    case "label":
      return `set the label ${change.name} to ${change.value}`;
    default:
      return unreachable(change);
  }
}

/** Describes how to fix a shortage of a scalar resource. Never suggests freeing more than the agent has in total. */
function scalarText(change: ChangeOf<"scalar">): string {
  const { resource, by, wanted, total = wanted } = change;
  const free = `free ${by} ${resource} on the agent`;
  const canLower = rounded(wanted - by) > 0;
  if (total >= wanted) return canLower ? `${lowerText(change)}, or ${free}` : free;
  if (canLower) return lowerText(change);
  return total === 0
    ? `use another agent: this one has no ${resource}`
    : `lower ${fieldOf(resource)} to ${total} or less, and free the new amount on the agent`;
}

/**
 * @param patch contains the amount at which all instances would fit. This amount may be lower than the amount at which only the
 * next instance would fit.
 */
const composeKeys: Readonly<Record<string, readonly [key: string, unit: string]>> = {
  mem: ["mem_reservation", "m"],
  cpus: ["deploy.resources.reservations.cpus", ""],
};

export function lowerText({ resource, by, wanted }: ChangeOf<"scalar">, patch: Patch = {}, isCompose = false): string {
  const field = fieldOf(resource);
  const [key, unit] = (isCompose && composeKeys[field]) || [field, ""];
  return `lower ${key} from ${wanted}${unit} to ${rounded(patch[field] ?? wanted - by)}${unit}`;
}

function portsText({ missing, more }: ChangeOf<"ports">): string {
  const fixed = `use a dynamic port, or make sure that ${portList(missing)} ${plural(missing.length, "is", "are")} free and listed in an agent's --resources`;
  return [...(missing.length > 0 ? [fixed] : []), ...(more > 0 ? [`free ${count(more, "more port")} on the agent`] : [])].join(
    ", and ",
  );
}

function constraintText({ drop, instead }: ChangeOf<"constraint">): string {
  if (drop === undefined) return `add the constraint ${instead?.join(" ") ?? ""}`;
  return instead === undefined
    ? `remove the constraint ${drop.join(" ")}`
    : `change the constraint ${drop.join(" ")} to ${instead.join(" ")}`;
}

function portList(ports: readonly number[]): string {
  return `${plural(ports.length, "port")} ${ports.join(", ")}`;
}

function rounded(amount: number): number {
  return Math.round(amount * 1000) / 1000;
}
