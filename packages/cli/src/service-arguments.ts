/** Lets the name of a service stand for its app, and no name for the whole project, in the directory of a Compose project. */
import type { Command } from "commander";
import type { Addresses } from "./cluster/addresses.ts";
import type { Accepted } from "./compose/resolve-service.ts";

/** The commands whose first argument can be a service. The others call `serviceId` themselves. */
const commandsAccepting: Readonly<Record<Accepted, readonly string[]>> = {
  app: ["exec", "explain", "history", "kill", "logs", "port-forward", "promote", "remove", "restart", "scale", "start", "stop"],
  group: ["apps", "deployments", "events", "get", "networks", "ps", "rebalance", "rollback", "services", "versions"],
  volume: [
    "backup",
    "backups",
    "cancel",
    "download",
    "export",
    "import",
    "list",
    "move",
    "operations",
    "resize",
    "restore",
    "verify",
  ].map((name) => `volumes ${name}`),
  job: ["job run", "job schedule", "job show", "job stop"],
};

/** The commands that need a name, and accept that of a project. The lists of all apps stay such lists without a name. */
const ofWholeProject = ["explain", "get", "history", "logs", "restart", "rollback", "start", "stop", "versions"];

/** Call this after the commands have been added, because the hook needs their resolved addresses. */
export function addServiceArguments(parent: Command, prefix = ""): void {
  for (const command of parent.commands) {
    const path = prefix + command.name();
    addServiceArguments(command, `${path} `);
    const accepted = (Object.keys(commandsAccepting) as Accepted[]).find((kind) => commandsAccepting[kind].includes(path));
    if (!accepted) continue;
    const short = command.options.some((option) => option.short === "-p") ? "" : "-p, ";
    if (accepted === "app" || accepted === "group")
      command.option(`${short}--project-name <name>`, "use this Compose project instead of that of the directory");
    const needsProject = ofWholeProject.includes(path);
    if (needsProject) command.registeredArguments[0]?.argOptional();
    command.hook("preAction", () => resolveArguments(command, accepted, needsProject));
  }
}

async function resolveArguments(command: Command, accepted: Accepted, needsProject: boolean): Promise<void> {
  const { marathon, projectName, recursive, from } = command.opts<
    Addresses & { projectName?: string; recursive?: true; from?: string }
  >();
  const resolve = async (name?: string): Promise<string> =>
    name?.includes("/")
      ? name
      : (await import("./service-id.ts")).idOrExit(name, { marathon, projectName }, recursive ? "group" : accepted);
  const first = command.processedArgs[0] as string | string[] | undefined;
  if (first === undefined && needsProject && projectName === undefined && !(await import("./service-id.ts")).isInProject())
    command.error(
      `error: missing required argument '${command.registeredArguments[0]?.name()}', and this directory has no Compose file`,
    );
  if (first !== undefined || needsProject || projectName !== undefined)
    command.processedArgs[0] = await (Array.isArray(first) ? Promise.all(first.map(resolve)) : resolve(first));
  if (from !== undefined) command.setOptionValue("from", await resolve(from));
}
