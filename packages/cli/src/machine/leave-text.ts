/** The output of `mesolite leave`. */
import type { MachineConfig } from "@mesolite/member-server";
import type { LocalLeaveReason } from "@mesolite/membership";

export type Outcome =
  | { readonly kind: "removed" }
  /** The machine is the last master. `others` are the names of the machines that remain without one. */
  | { readonly kind: "lastMaster"; readonly others: readonly string[] }
  /** Only this host is reset, and the cluster is not asked to change. */
  | { readonly kind: "reset"; readonly reason: LocalLeaveReason }
  | { readonly kind: "notRemoved"; readonly reason: string };

const maxListed = 20;

function limited(items: readonly string[]): readonly string[] {
  return items.length > maxListed ? [...items.slice(0, maxListed), `and ${items.length - maxListed} more`] : items;
}

function pathList(heading: string, paths: readonly string[]): readonly string[] {
  return paths.length === 0 ? [] : [heading, ...limited(paths).map((path) => `  ${path}`)];
}

export function volumeLines(volumes: readonly string[], othersMove = false): readonly string[] {
  const which = othersMove ? "the persistent volumes that do not move" : "these persistent volumes";
  return pathList(`The cluster loses ${which}. Their files stay on this machine:`, volumes);
}

/** Explains why `leave` does not change the cluster, before the confirmation. */
export function resetLines({ name, ip }: MachineConfig, reason: LocalLeaveReason, volumes: readonly string[]): readonly string[] {
  if (reason === "copy") return [`${name} is running at ${ip}, so this machine is a copy of it. Only the copy is reset.`];
  return [
    reason === "dropped"
      ? `A recovery or a restore has dropped ${name} from the cluster.`
      : `This machine is not at the address that the cluster has for ${name}, so it may be a copy. Only this machine is reset.`,
    `To continue as ${name} with its volumes, run "mesolite join" instead.`,
    ...pathList("After a reset, no app can use these persistent volumes. Their files stay on this machine:", volumes),
  ];
}

/** Describes the effect of `--force`, before the confirmation. */
export function forceLines({ name, role, zookeeperId }: MachineConfig, expected: Outcome): readonly string[] {
  const tasks = `The tasks on ${name} are killed.`;
  if (expected.kind === "removed" || expected.kind === "reset") return [tasks];
  if (expected.kind === "notRemoved") {
    const quorum = role === "master" && zookeeperId !== undefined ? " Without its ZooKeeper server, the quorum may be lost." : "";
    return [`${name} cannot be removed from the cluster. ${expected.reason}`, tasks + quorum];
  }
  const others = limited(expected.others).join(", ");
  return [
    `${name} is the last master, so the cluster stops with it. ${tasks}`,
    ...(others === "" ? [] : [`These machines keep running their tasks without a master: ${others}.`]),
    'To return to a backup and keep the volumes, run "mesolite init --restore FILE" instead.',
  ];
}

export function summaryLines(
  config: MachineConfig,
  outcome: Outcome,
  kept: string,
  volumes: readonly string[],
): readonly string[] {
  const keys = outcome.kind !== "removed" && config.role === "master" ? ", including the cluster's keys" : "";
  return [
    outcomeText(config, outcome),
    `Its data is kept in ${kept}${keys}. Delete that directory when you no longer need it.`,
    ...pathList("Its persistent volumes are in:", volumes),
  ];
}

function outcomeText({ name }: MachineConfig, outcome: Outcome): string {
  if (outcome.kind === "removed") return `${name} has left the cluster.`;
  if (outcome.kind === "reset") {
    const removal =
      outcome.reason === "copy" ? "" : ` If ${name} is lost for good, run "mesolite cluster remove ${name}" on a master.`;
    return `This machine is reset, and the cluster is unchanged.${removal}`;
  }
  if (outcome.kind === "notRemoved")
    return `${name} is stopped. If the cluster still lists it, run "mesolite cluster remove ${name}" on a master.`;
  const advice =
    ' To keep the other machines and their volumes, give them a master with "mesolite init --restore". To stop them for good, run "mesolite leave --force" on each.';
  return `${name} is stopped, and the cluster has no master left.${outcome.others.length > 0 ? advice : ""}`;
}
