/** The options of `init` and `join` that concern an existing installation. */
import { resolve } from "node:path";
import type { MachineConfig } from "@mesolite/member-server";
import { adoptMachine, type SetupRequest, undoAdoption } from "@mesolite/machine-setup";
import { unregisterMachineContext } from "../contexts/machine-context.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { cleanText, print } from "../terminal/print.ts";
import { leave } from "./leave.ts";

export interface AdoptOptions extends ConfirmOptions {
  readonly adopt?: true;
  readonly adoptDir?: string;
  readonly dryRun?: true;
  readonly undo?: true;
  readonly ignoreExisting?: true;
}

const unchanged = "Nothing was changed.";

export function checkAdoptOptions({ adopt, dryRun, undo }: AdoptOptions): void {
  if (!adopt && (dryRun || undo)) throw new CommandError(`${dryRun ? "--dry-run" : "--undo"} needs --adopt`);
}

/** @returns undefined if there is no machine to start */
export async function adoptOrUndo(request: SetupRequest, options: AdoptOptions): Promise<MachineConfig | undefined> {
  if (options.undo) return undo(request, options).then(() => undefined);
  const config = await adoptMachine(request, {
    from: options.adoptDir && resolve(options.adoptDir),
    isDryRun: options.dryRun === true,
    show: ({ lines, todo }) => print(section("Plan", lines) + section("Afterwards", todo)),
    confirm: () => requireConfirmation("Adopt this machine?", unchanged, options),
  });
  if (!config) await print(`${unchanged}\n`);
  return config;
}

async function undo(request: SetupRequest, options: ConfirmOptions): Promise<void> {
  await undoAdoption(request, {
    async confirm() {
      await print(
        "Tasks that the new cluster has started here are killed, and the old cluster lacks all changes since the adoption.\n",
      );
      await requireConfirmation("Go back to the old daemons?", unchanged, options);
    },
    leave: () => leave({ dir: request.layout.dir, force: true, yes: true }),
  });
  unregisterMachineContext(request.layout.dir);
  await print("The adoption of this machine is undone\n");
}

function section(title: string, items: readonly string[]): string {
  const lines = items.map(
    (item) =>
      `  - ${item
        .split("\n")
        .map((line) => cleanText(line))
        .join("\n    ")}\n`,
  );
  return items.length === 0 ? "" : `${title}\n${lines.join("")}\n`;
}
