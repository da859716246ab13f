import { nearestNames } from "@mesolite/base";

/** What other programs of the kind call it, and what does it here. */
const elsewhere: Readonly<Record<string, string>> = {
  run: "apply FILE starts an app, and job run JOB a job",
  start: "apply FILE starts an app, and job run JOB a job",
  deploy: "apply FILE starts or updates apps",
  create: "apply FILE starts or updates apps",
  update: "apply FILE starts or updates apps",
  stop: "scale APP 0 ends an app's instances, remove APP forgets it, and job stop JOB ends a job's runs",
  kill: "scale APP 0 ends an app's instances, restart APP replaces them, and job stop JOB ends a job's runs",
  destroy: "remove APP ends an app and forgets it",
  jobs: "job lists all jobs",
  apps: "ps lists what runs",
  tasks: "ps lists what runs",
  list: "ps lists what runs",
  ls: "ps lists what runs",
  status: "ps lists what runs, and explain NAME says why something does not",
  describe: "explain NAME says why something does not run",
  why: "explain NAME says why something does not run",
  top: "ps lists what runs",
  shell: "exec -it TASK -- sh opens a shell where a task runs",
  ssh: "exec -it TASK -- sh opens a shell where a task runs",
};

/** What to answer who typed a command that does not exist. */
export function unknownCommand(name: string, commands: readonly string[]): string {
  const near = nearestNames(name, commands);
  const hint = Object.hasOwn(elsewhere, name)
    ? `${elsewhere[name]}.`
    : near.length > 0
      ? `did you mean ${near.join(" or ")}?`
      : `it has ${commands.join(", ")}.`;
  return `mesolite has no command "${name}": ${hint} See mesolite --help`;
}
