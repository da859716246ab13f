import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { baseNames } from "@mesolite/compose/file-names";
import type { Accepted } from "./compose/resolve-service.ts";
import { report } from "./report.ts";

/** Returns the ID of the current project's service with this name, or else the name. @throws CommandError */
export async function serviceId(name: string, marathon: string, accepted: Accepted = "app"): Promise<string> {
  if (!/^\w[\w.-]*$/.test(name)) return name;
  const file = nearestBaseFile();
  // Outside a project, a command neither loads the Compose reader nor sends further requests.
  if (file === undefined && !mayListFiles()) return name;
  return (await import("./compose/resolve-service.ts")).resolveService(name, marathon, accepted, file);
}

/** Like `serviceId`, for a hook that runs outside the error handling of its command. */
export async function serviceIdOrExit(name: string, marathon: string, accepted: Accepted): Promise<string> {
  let id = name;
  await report(async () => void (id = await serviceId(name, marathon, accepted)));
  return id;
}

export function isInProject(): boolean {
  return nearestBaseFile() !== undefined || mayListFiles();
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
