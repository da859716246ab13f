/** Lets the name of a service stand for its app in the directory of a Compose project. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { baseNames } from "@mesolite/compose/file-names";
import type { Command } from "commander";
import type { Addresses } from "./cluster/addresses.ts";
import type { Accepted } from "./compose/resolve-service.ts";
import { report } from "./report.ts";

/** The commands whose first argument can be a service. The others call `serviceId` themselves. */
const commandsAccepting: Readonly<Record<Accepted, readonly string[]>> = {
  app: ["exec", "explain", "history", "kill", "logs", "port-forward", "promote", "remove", "restart", "scale"],
  group: ["apps", "deployments", "events", "get", "networks", "ps", "rebalance", "rollback", "services", "versions"],
  volume: ["backup", "backups", "cancel", "export", "import", "list", "move", "operations", "resize", "restore"].map(
    (name) => `volumes ${name}`,
  ),
  job: ["job run", "job schedule", "job show", "job stop"],
};

/** Call this after the commands have been added, because the hook needs their resolved addresses. */
export function addServiceArguments(parent: Command, prefix = ""): void {
  for (const command of parent.commands) {
    const path = prefix + command.name();
    addServiceArguments(command, `${path} `);
    const accepted = (Object.keys(commandsAccepting) as Accepted[]).find((kind) => commandsAccepting[kind].includes(path));
    if (accepted) command.hook("preAction", () => report(() => resolveArguments(command, accepted)));
  }
}

async function resolveArguments(command: Command, accepted: Accepted): Promise<void> {
  const { marathon, recursive, from } = command.opts<Addresses & { recursive?: true; from?: string }>();
  const resolve = (name: string): Promise<string> => serviceId(name, marathon, recursive ? "group" : accepted);
  const first = command.processedArgs[0] as string | string[] | undefined;
  if (first !== undefined)
    command.processedArgs[0] = await (Array.isArray(first) ? Promise.all(first.map(resolve)) : resolve(first));
  if (from !== undefined) command.setOptionValue("from", await resolve(from));
}

/** Returns the ID of the current project's service with this name, or else the name. @throws CommandError */
export async function serviceId(name: string, marathon: string, accepted: Accepted = "app"): Promise<string> {
  if (!/^\w[\w.-]*$/.test(name)) return name;
  const file = nearestBaseFile();
  // Outside a project, a command neither loads the Compose reader nor sends further requests.
  if (file === undefined && !mayListFiles()) return name;
  return (await import("./compose/resolve-service.ts")).resolveService(name, marathon, accepted, file);
}

function nearestBaseFile(directory = workingDirectory()): string | undefined {
  const file = baseNames.map((name) => join(directory, name)).find((path) => existsSync(path));
  return file ?? (dirname(directory) === directory ? undefined : nearestBaseFile(dirname(directory)));
}

function workingDirectory(): string {
  try {
    return process.cwd();
  } catch {
    return "."; // The directory has been deleted.
  }
}

function mayListFiles(): boolean {
  if (process.env["COMPOSE_FILE"] || process.env["COMPOSE_ENV_FILES"]) return true;
  try {
    return statSync(".env").isFile() && readFileSync(".env").includes("COMPOSE_FILE");
  } catch {
    return false;
  }
}
