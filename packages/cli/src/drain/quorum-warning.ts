import type { ClusterStatus } from "@mesolite/api";

/** Returns a warning if the other masters lose their quorum when this machine stops. The owner of a single master expects that. */
export function quorumWarning({ machines, quorum }: ClusterStatus, nameOrIp: string): string | undefined {
  const { name, role, report } = machines.find((one) => one.name === nameOrIp || one.ip === nameOrIp) ?? {};
  const { isManaged, voters = 0, available = 0 } = quorum;
  if (role !== "master" || !report || report.zookeeper === "down" || !isManaged) return undefined;
  return voters > 1 && available - 1 <= voters / 2
    ? `Warning: While ${name} is off, the masters have no quorum. Tasks keep running, but nothing can be changed or restarted`
    : undefined;
}
