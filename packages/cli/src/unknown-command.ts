import { nearestNames } from "@mesolite/base";

/** Hints for command names that are familiar from similar tools. */
const hints: Readonly<Record<string, string>> = {
  run: 'use "apply FILE" to start an app, or "job run JOB" to start a job',
  deploy: 'use "apply FILE" to create or update apps',
  create: 'use "apply FILE" to create or update apps',
  update: 'use "apply FILE" to create or update apps',
  kill: 'use "scale APP 0" to stop an app, "restart APP" to replace its instances, or "job stop JOB" to stop a job',
  destroy: 'use "remove APP" to stop and delete an app',
  jobs: 'use "job" to list jobs',
  pods: 'use "apps" to list apps and pods',
  nodes: 'use "agents" to list agents',
  tasks: 'use "ps" to list running tasks',
  list: 'use "apps" to list apps, or "ps" to list running tasks',
  ls: 'use "apps" to list apps, or "ps" to list running tasks',
  status: 'use "apps" to list apps with their state, or "explain NAME" to see why an app is not running',
  describe: 'use "apps APP" or "agents AGENT" to show details',
  inspect: 'use "apps APP" to show details, or "get APP" to print the definition',
  why: 'use "explain NAME" to see why an app is not running',
  shell: `use "exec -it TASK -- sh" to open a shell in a task's container`,
  ssh: `use "exec -it TASK -- sh" to open a shell in a task's container`,
};

/** Returns the error message for an unknown command. */
export function unknownCommand(name: string, commands: readonly string[]): string {
  const near = nearestNames(name, commands);
  const hint = Object.hasOwn(hints, name)
    ? `${hints[name]}.`
    : near.length > 0
      ? `did you mean ${near.join(" or ")}?`
      : `available commands are ${commands.join(", ")}.`;
  return `Unknown command "${name}": ${hint} See mesolite --help`;
}
