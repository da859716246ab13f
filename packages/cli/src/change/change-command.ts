import type { Command } from "commander";
import { addForceOption, addWaitOptions, type WaitOptions } from "../apply/wait-options.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { CommandError, report } from "../report.ts";
import { remove, removeProject, restart, scale, stopOrStart } from "./change.ts";
import { kill, type KillOptions } from "./kill.ts";
import { addYesOption } from "../terminal/confirm.ts";

type Options = WaitOptions & Addresses;

/** Adds `scale`, `restart`, `stop`, `start`, `kill` and `remove`. */
export function addChangeCommands(program: Command): void {
  add(program, "scale <app> <instances>", "Change the number of instances of an app or pod").action(
    (app: string, instances: string, options: Options) => report(() => scale(app, countOf(instances), options)),
  );
  add(program, "restart <app>", "Replace all instances of a project, app or pod, following its upgrade strategy").action(
    (app: string, options: Options) => report(() => restart(app, options)),
  );
  add(program, "stop <app>", "Stop a project or app, and keep its data and its numbers of instances").action(
    (app: string, options: Options) => report(() => stopOrStart(app, "stop", options)),
  );
  add(program, "start <app>", "Start a project or app that stop has stopped").action((app: string, options: Options) =>
    report(() => stopOrStart(app, "start", options)),
  );
  addAddresses(program.command("kill <task>").description("Kill one instance of an app or pod; Marathon replaces it"))
    .option("--wipe", "also delete its persistent volumes, so that the replacement starts empty on any agent")
    .option("-y, --yes", "delete the volumes without asking for confirmation")
    .action((task: string, options: KillOptions) => report(() => kill(task, options)));
  addYesOption(add(program, "remove [name]", "Delete an app, a pod, a job, or with -p a project. Its volumes are retained"))
    .option("-r, --recursive", "delete a group with its apps and pods; its jobs stay")
    .option("--volumes", "also delete its volumes, and the named volumes that nothing else uses")
    .action((id: string, options: Parameters<typeof remove>[1] & { readonly projectName?: string }, { args }: Command) =>
      report(async () => {
        if (args.length > 0) return remove(id, options);
        // The directory alone never selects a project to remove.
        if (!options.projectName) throw new CommandError("error: missing required argument 'name'. For a project, use -p NAME");
        return removeProject(id, options);
      }),
    );
}

function add(program: Command, usage: string, description: string): Command {
  return addAddresses(addWaitOptions(addForceOption(program.command(usage).description(description))));
}

function countOf(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new CommandError(`${text} is not a valid number of instances`);
  return Number(text);
}
