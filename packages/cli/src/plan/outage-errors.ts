import type { Plan } from "@mesolite/api";

/**
 * Returns the lines of an error message if a change would stop working instances that it cannot replace, and otherwise none.
 * @param newSecrets the names of the secrets that are stored before the change is made
 */
export function outageErrors({ apps }: Pick<Plan, "apps">, newSecrets: ReadonlySet<string> = new Set()): readonly string[] {
  const lines = apps.flatMap(({ id, outage }) => {
    if (!outage || outage.secrets?.every((name) => newSecrets.has(name))) return [];
    const instances = `${outage.instances} running ${outage.instances === 1 ? "instance" : "instances"}`;
    return `${id}: this would stop ${instances}, and the new version cannot run in ${outage.instances === 1 ? "its" : "their"} place.`;
  });
  return lines.length === 0
    ? []
    : [...lines, "Nothing was changed. Fix the cause that the plan shows, or use --force to accept the downtime."];
}
