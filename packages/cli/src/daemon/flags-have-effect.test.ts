import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type FlagSpec } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { executeFlags } from "../execute/flags.ts";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import { agentCoreFlags } from "@mesolite/agent/core-flags";
import { marathonCoreFlags } from "@mesolite/marathon/core-flags";
import { masterCoreFlags } from "@mesolite/master/core-flags";
import { pruneSettings } from "@mesolite/service";
import { expect, test } from "vitest";

const packages = join(import.meta.dirname, "../../..");

/** Flags whose table entry is correct although this test cannot confirm it from the sources. Each has its reason. */
const exceptions: ReadonlySet<string> = new Set([
  "help", // Handled by the flag parser.
  "version",
  "quorum", // The store guarantees this: ZooKeeper acknowledges a write only after a quorum has it.
  "metrics", // Ignored. Marathon's sources use the same word for an object of the view_marathon permission.
  "task_group", // Rejected with its own error message.
  "egress_unique_flow_per_container", // This behaviour is always enabled.
]);

/** Returns the text of all source files in the directories, excluding tests. */
function sources(...directories: readonly string[]): string {
  return directories
    .flatMap((directory) =>
      readdirSync(join(packages, directory), { recursive: true, encoding: "utf8" }).map((name) => join(directory, name)),
    )
    .filter((name) => name.endsWith(".ts") && !/(\.test|\/(common-|core-|ignored-)?flags)\.ts$/.test(name))
    .map((name) => readFileSync(join(packages, name), "utf8"))
    .join("\n");
}

test.each<[string, readonly FlagSpec[], readonly string[]]>([
  ["mesos-master", masterFlags, ["master-server/src", "service/src", "cli/src/daemon"]],
  ["mesos-agent", agentFlags, ["agent-server/src", "service/src", "cli/src/daemon"]],
  ["marathon", marathonFlags, ["marathon-server/src", "service/src", "cli/src/daemon"]],
  ["mesos-execute", executeFlags, ["cli/src/execute"]],
])("%s reads the flags that its table says have an effect, and no others", (_program, table, directories) => {
  const text = sources(...directories);
  const coreSources = sources("master/src", "agent/src", "marathon/src"); // The cores also receive the flags as a map.
  const coreRows = [masterCoreFlags, agentCoreFlags, marathonCoreFlags].flatMap((rows) => Object.entries<FlagSpec>(rows));
  const flags = table.filter(({ name }) => !exceptions.has(name));
  const isRead = ({ name }: FlagSpec): boolean =>
    text.includes(`"${name}"`) ||
    new RegExp(`[fF]lags\\??\\.${name}\\b`).test(text) ||
    text.includes(`\`${name.replace(/egress|ingress/, "${direction}")}\``) || // One template reads both directions.
    (name.startsWith("backup_") && new RegExp(`setting\\("${name.slice(7)}"|\\b${name.slice(7)}: "`).test(text)) || // `repositorySettings` omits the prefix.
    pruneSettings.some((setting) => name === `backup_prune_${setting}`) ||
    coreRows.some(([field, row]) => row.name === name && table.includes(row) && coreSources.includes(`.${field}`)) ||
    coreSources.includes(`flags.get("${name}")`);
  const names = (wrong: readonly FlagSpec[]): readonly string[] => wrong.map(({ name }) => name);
  expect(names(flags.filter((spec) => spec.effect === "yes" && !isRead(spec)))).toEqual([]); // These would silently have no effect.
  expect(names(flags.filter((spec) => spec.effect === "none yet" && isRead(spec)))).toEqual([]); // These would cause a false warning.
});
