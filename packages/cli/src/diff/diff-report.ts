import type { Plan, GroupPlan } from "@mesolite/api";

/** How apps differ from their definitions, in the manner of diff: - has what Marathon has, + what the file says. Empty when they don't. */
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
      return [`- ${id}: not in the definition of its group`];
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
