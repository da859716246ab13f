/** Lets the name of a service stand for its app in the directory of a Compose project. */
import type { Command } from "commander";
import type { Addresses } from "./cluster/addresses.ts";
import type { Accepted } from "./compose/resolve-service.ts";

/** The commands whose first argument can be a service. The others call `serviceId` themselves. */
const commandsAccepting: Readonly<Record<Accepted, readonly string[]>> = {
  app: ["exec", "explain", "history", "kill", "logs", "port-forward", "promote", "remove", "restart", "scale"],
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

/** Call this after the commands have been added, because the hook needs their resolved addresses. */
export function addServiceArguments(parent: Command, prefix = ""): void {
  for (const command of parent.commands) {
    const path = prefix + command.name();
    addServiceArguments(command, `${path} `);
    const accepted = (Object.keys(commandsAccepting) as Accepted[]).find((kind) => commandsAccepting[kind].includes(path));
    if (accepted) command.hook("preAction", () => resolveArguments(command, accepted));
  }
}

async function resolveArguments(command: Command, accepted: Accepted): Promise<void> {
  const { marathon, recursive, from } = command.opts<Addresses & { recursive?: true; from?: string }>();
  const resolve = async (name: string): Promise<string> =>
    name.includes("/") ? name : (await import("./service-id.ts")).serviceIdOrExit(name, marathon, recursive ? "group" : accepted);
  const first = command.processedArgs[0] as string | string[] | undefined;
  if (first !== undefined)
    command.processedArgs[0] = await (Array.isArray(first) ? Promise.all(first.map(resolve)) : resolve(first));
  if (from !== undefined) command.setOptionValue("from", await resolve(from));
}
