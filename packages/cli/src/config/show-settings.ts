import type { Setting, SettingList, SettingsChange } from "@mesolite/api";
import { must } from "@mesolite/base";
import type { Command } from "commander";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { fieldLines, showListing, table } from "../terminal/listing.ts";
import { cleanText } from "../terminal/print.ts";

export const skipReasons = { missing: "does not respond", outdated: "runs an older version of Mesolite" } as const;

export function listSettings(command: Command): Promise<void> {
  const { all, machine } = command.opts<{ all?: true; machine?: string }>();
  return showListing(command.opts(), async () => {
    const list = await clusterRequest(clusterClientOf(command).call("GET /settings", { query: { all, machine } }));
    const rowsOf = ({ key, value, overrides, help, default: fallback }: Setting): string[][] => {
      const hasOwnRow = overrides.length === 0 || (value !== undefined && machine === undefined);
      return [
        ...(hasOwnRow ? [[key, value ?? fallback ?? "-", value === undefined ? "default" : "cluster"]] : []),
        ...overrides.map((one) => [key, one.value, `machine ${one.machine}`]),
      ].map((row) => (all ? [...row, help] : row));
    };
    return {
      json: list,
      text: (width) => table(["KEY", "VALUE", "SOURCE", ...(all ? ["DESCRIPTION"] : [])], list.settings.flatMap(rowsOf), width),
      empty: 'All settings have their default values. "mesolite config list --all" shows them.',
      warnings: unknownFlags(list),
    };
  });
}

/** Only the value goes to standard output, so that a script can use it. */
export function getSetting(command: Command): Promise<void> {
  const { machine, json } = command.opts<{ machine?: string; json?: true }>();
  return showListing(command.opts(), async () => {
    const list = await clusterRequest(
      clusterClientOf(command).call("GET /settings", { query: { key: command.args[0], machine } }),
    );
    const setting = must(list.settings[0], "the requested setting");
    const value = (machine === undefined ? undefined : setting.overrides[0]?.value) ?? setting.value ?? setting.default;
    const others = machine === undefined ? setting.overrides : [];
    const notes = fieldLines({
      ...(process.stdout.isTTY && {
        Description: setting.help,
        Values: setting.expected ?? setting.type,
        Default: setting.default,
      }),
      Overrides: others.map((one) => `${one.value} on ${one.machine}`).join(", "),
    });
    return {
      json: setting,
      text: () => (value === undefined ? "" : `${value}\n`),
      empty: `${setting.key} is not set.`,
      warnings: [json ? undefined : notes, ...unknownFlags(list)],
    };
  });
}

export function listChanges(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const { changes } = await clusterRequest(clusterClientOf(command).call("GET /settings/changes"));
    const rows = changes.map((one) => [
      new Date(one.atMs).toISOString().replace(/\.\d+/, ""),
      one.by,
      one.summary,
      stateText(one),
    ]);
    return { json: changes, text: () => table(["TIME", "USER", "CHANGE", "STATE"], rows), empty: "No setting has been changed." };
  });
}

export function stateText({ state, machine = "a removed machine", remaining, skipped, error }: SettingsChange): string {
  if (state === "rolledBack") return `Rolled back: ${error}`;
  if (state === "applied")
    return skipped.length === 0 ? "Applied" : `Applied, skipped ${skipped.map((one) => one.machine).join(", ")}`;
  return `${state === "applying" ? "Applying" : "Rolling back"} on ${machine}${remaining > 0 ? ` (${remaining} more to go)` : ""}`;
}

function unknownFlags({ unknown }: SettingList): string[] {
  return unknown.map(({ machine, reason }) =>
    cleanText(`${machine} ${skipReasons[reason]}, so its flags from init or join are not shown.`),
  );
}
