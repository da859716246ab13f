import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type FlagSpec } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { executeFlags } from "../execute/flags.ts";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import { expect, test } from "vitest";

const packages = join(import.meta.dirname, "../../..");

/** Flags that are as their table says although no program reads them, or reads them otherwise; each with the reason. */
const exceptions: ReadonlySet<string> = new Set([
  "help", // Answered where flags are parsed.
  "version",
  "quorum", // Kept by the store: what ZooKeeper acknowledges, most of its servers have.
  "task_group", // Refused by its sentence.
  "egress_unique_flow_per_container", // As it says, always.
]);

/** The text of all sources below some folders, without tests. */
function sources(...folders: readonly string[]): string {
  return folders
    .flatMap((folder) =>
      readdirSync(join(packages, folder), { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
    )
    .filter((name) => name.endsWith(".ts") && !/(\.test|\/(common-|ignored-)?flags)\.ts$/.test(name))
    .map((name) => readFileSync(join(packages, name), "utf8"))
    .join("\n");
}

test.each<[string, readonly FlagSpec[], readonly string[]]>([
  ["mesos-master", masterFlags, ["master-server/src", "service/src", "cli/src/daemon"]],
  ["mesos-agent", agentFlags, ["agent-server/src", "service/src", "cli/src/daemon"]],
  ["marathon", marathonFlags, ["marathon-server/src", "service/src", "cli/src/daemon"]],
  ["mesos-execute", executeFlags, ["cli/src/execute"]],
])("%s reads the flags that its table says have an effect, and no others", (_program, table, folders) => {
  const text = sources(...folders);
  const inAnswers = sources("master/src", "agent/src"); // Which are given the flags as a map.
  const flags = table.filter(({ name }) => !exceptions.has(name));
  const isRead = ({ name }: FlagSpec): boolean =>
    text.includes(`"${name}"`) ||
    new RegExp(`[fF]lags\\.${name}\\b`).test(text) ||
    text.includes(`\`${name.replace(/egress|ingress/, "${direction}")}\``) || // The same for both.
    inAnswers.includes(`flags.get("${name}")`);
  const names = (wrong: readonly FlagSpec[]): readonly string[] => wrong.map(({ name }) => name);
  expect(names(flags.filter((spec) => spec.effect === "yes" && !isRead(spec)))).toEqual([]); // Silently without effect.
  expect(names(flags.filter((spec) => spec.effect === "none yet" && isRead(spec)))).toEqual([]); // Warned of in vain.
});
