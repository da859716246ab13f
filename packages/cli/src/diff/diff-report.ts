import type { Plan, GroupPlan } from "@mesolite/api";

/**
 * Formats the differences like diff: `-` lines show Marathon's values and `+` lines show the file's. Returns an empty string if
 * there are none.
 */
export function diffReport({ apps, groups = [] }: Plan): string {
  const changes = [
    ...groups.map((group) => linesOf(group, "group")),
    ...apps.map((app) => linesOf(app, app.isJob ? "job" : app.isPod ? "pod" : "app")),
  ];
  return changes.map((lines) => `${lines.join("\n")}\n`).join("");
}

function linesOf({ id, change, differences }: GroupPlan, kind: string): readonly string[] {
  switch (change) {
    case "create":
      return [`+ ${id}: this ${kind} does not exist in Marathon`];
    case "remove":
      return [`- ${id}: exists in Marathon, but not in the definition of its group`];
    case "update":
      return [
        `  ${id}`,
        ...differences.flatMap(({ path, before, after }) => [...line("-", path, before), ...line("+", path, after)]),
      ];
  }
}

function line(sign: "-" | "+", path: string, value: unknown): readonly string[] {
  return value === undefined ? [] : [`${sign}   ${path.slice(1)}: ${JSON.stringify(value)}`];
}
