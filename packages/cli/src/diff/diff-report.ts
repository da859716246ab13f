import type { Plan, GroupPlan } from "@mesolite/api";
import { readableDifferences } from "../plan/readable-differences.ts";
import { secretLines, secretReasons } from "../plan/secret-lines.ts";

/**
 * Formats the differences like diff: `-` lines show Marathon's values and `+` lines show the file's. `~` lines describe changes
 * whose values are not shown. Returns an empty string if there are none.
 */
export function diffReport({ apps, groups = [], secrets = [] }: Plan): string {
  const changes = [
    ...secrets.map((secret) => secretLines(secret).map((text) => `${secret.change === "create" ? "+" : "~"} ${text}`)),
    ...groups.map((group) => linesOf(group, "group")),
    ...apps.map((app) =>
      linesOf(app, app.isJob ? "job" : app.isPod ? "pod" : "app", [
        ...secretReasons(secrets, app.id),
        ...(app.runsOnce ? ["runs once"] : []),
      ]),
    ),
  ];
  return changes.map((lines) => `${lines.join("\n")}\n`).join("");
}

function linesOf({ id, change, differences }: GroupPlan, kind: string, reasons: readonly string[] = []): readonly string[] {
  switch (change) {
    case "create":
      return [`+ ${id}: this ${kind} does not exist in Marathon`];
    case "remove":
      return [`- ${id}: exists in Marathon, but not in the definition of its group`];
    case "update":
      return [
        `  ${id}`,
        ...[...readableDifferences(differences), ...reasons].flatMap((one) =>
          typeof one === "string" ? `~   ${one}` : [...line("-", one.path, one.before), ...line("+", one.path, one.after)],
        ),
      ];
  }
}

function line(sign: "-" | "+", path: string, value: unknown): readonly string[] {
  return value === undefined ? [] : [`${sign}   ${path.slice(1)}: ${JSON.stringify(value)}`];
}
