import type { Systemd } from "@mesolite/member-server/parts";
import { type DaemonCommand, daemonCommand, splitCommandLine } from "./daemon-command.ts";
import { assignments, type LocalProcess, textOf } from "./local-processes.ts";
import type { Values } from "./machine-survey.ts";

/** The units of a machine that is configured by hand. */
export const classicUnits = ["mesos-master", "mesos-slave", "marathon", "mesolite-dns", "mesolite-proxy"].map(
  (name) => `${name}.service`,
);

export interface FoundUnit {
  readonly name: string;
  readonly mainPid: number;
  readonly isEnabled: boolean;
  readonly isActive: boolean;
  readonly command: DaemonCommand | undefined;
  readonly env: Values;
  readonly cwd: string;
}

const properties = [
  "MainPID",
  "UnitFileState",
  "ActiveState",
  "ExecStart",
  "Environment",
  "EnvironmentFiles",
  "WorkingDirectory",
];

/** Returns no units on a machine without systemd. */
export async function readUnits(systemd: Systemd, names: readonly string[]): Promise<FoundUnit[]> {
  const units = await systemd.show([...new Set(names)], properties).catch(() => []);
  return [...units].map(([name, unit]) => {
    const get = (property: string): string => unit.get(property) ?? "";
    const inline = (get("Environment").match(/"(\\.|[^"\\])*"|\S+/g) ?? []).map(unquoted);
    const file = assignments(textOf(get("EnvironmentFiles").replace(/ \(ignore_errors=\w+\)$/, "")).split("\n"));
    const env = assignments([...inline, ...Object.entries(file).map(([key, value]) => `${key}=${unquoted(value.trim())}`)]);
    const line = /argv\[\]=(.*?) ; ignore_errors=/.exec(get("ExecStart"))?.[1] ?? "";
    return {
      name,
      mainPid: Number(get("MainPID")),
      isEnabled: get("UnitFileState") === "enabled",
      isActive: ["active", "activating"].includes(get("ActiveState")),
      command: daemonCommand(splitCommandLine(line.replaceAll(/\$\{?(\w+)\}?/g, (_, key: string) => env[key] ?? ""))),
      env,
      cwd: get("WorkingDirectory").replace(/^[!-]/, "") || "/",
    };
  });
}

function unquoted(text: string): string {
  return /^".*"$/.test(text) ? text.slice(1, -1).replaceAll(/\\(["\\$`])/g, "$1") : text.replace(/^'(.*)'$/, "$1");
}

/** Returns the system service whose cgroup contains the process. */
export function serviceOf({ dir }: LocalProcess): string | undefined {
  return /^\d+:(?:name=systemd)?:(?!.*\/user@).*\/(\w[^/\n]*\.service)$/m.exec(textOf(`${dir}/cgroup`))?.[1];
}
