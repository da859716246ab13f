import type { TeamStatus } from "@mesolite/api";
import { fieldLines, table } from "../terminal/listing.ts";
import { policyOptions } from "./team-options.ts";

export function teamTable(teams: readonly TeamStatus[], width: number): string {
  const rows = teams.map(({ name, used, guarantee, limit, weight, preemptible, members }) => [
    name,
    ...[used, guarantee, limit].map(amountsText),
    String(weight),
    preemptible ? "yes" : "no",
    members.join(",") || "-",
  ]);
  return table(["NAME", "USED", "GUARANTEE", "LIMIT", "WEIGHT", "PREEMPTIBLE", "MEMBERS"], rows, width);
}

export function teamDetails(team: TeamStatus): string {
  const { name, runAs, subgroups, policy } = team;
  const options = policyOptions.flatMap(({ member, name: option }) => {
    const value = policy[member];
    if (typeof value !== "object") return value ? `--${option}` : [];
    return (value.length > 0 ? value : ["none"]).map((entry) => `--${option} ${entry}`);
  });
  const unixUsers = [runAs.join(), ...Object.entries(subgroups).map(([group, users]) => `${users.join()} in ${group}`)];
  return fieldLines({
    Group: runAs.length > 0 ? `/${name}` : `only ${Object.keys(subgroups).join(", ")}; --run-as extends the team to /${name}`,
    Role: name,
    Members: team.members.join(", ") || "-",
    Used: amountsText(team.used),
    ...(team.storedMiB !== undefined && { Stored: amountsText({ disk: team.storedMiB }) }),
    Guarantee: amountsText(team.guarantee),
    Limit: amountsText(team.limit),
    Weight: String(team.weight),
    Preemptible: team.preemptible ? "yes" : "no",
    "Run as": unixUsers.filter(Boolean).join("; "),
    Policy: [...(policy.container_root ? [] : ["--no-container-root"]), ...options].join(" "),
  });
}

/** Uses the syntax of the options. */
function amountsText(amounts: TeamStatus["used"]): string {
  if (!amounts) return "unknown";
  const size = (mib: number): string => (mib >= 1024 ? `${Number((mib / 1024).toFixed(2))}GB` : `${mib}MB`);
  const items = Object.entries(amounts).map(
    ([name, amount]) => `${name}=${name === "mem" || name === "disk" ? size(amount) : amount}`,
  );
  return items.sort().join() || "-";
}
