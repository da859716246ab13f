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
  if (file === undefined && !maySelectProject()) return name;
  return (await import("./compose/resolve-service.ts")).resolveService(name, marathon, accepted, file);
}

/** Like `serviceId`, for a hook that runs outside the error handling of its command. Without a name, it returns the project's ID. */
export async function idOrExit(
  name: string | undefined,
  options: { readonly marathon: string; readonly projectName?: string | undefined },
  accepted: Accepted,
): Promise<string> {
  let id = "";
  await report(async () => {
    if (name !== undefined && options.projectName === undefined)
      return void (id = await serviceId(name, options.marathon, accepted));
    const { resolveProject, serviceOfProject } = await import("./compose/resolve-service.ts");
    id = await (name === undefined ? resolveProject(options) : serviceOfProject(name, options));
  });
  return id;
}

export function isInProject(): boolean {
  return nearestBaseFile() !== undefined || maySelectProject();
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

function maySelectProject(): boolean {
  if (process.env["COMPOSE_FILE"] || process.env["COMPOSE_ENV_FILES"] || process.env["COMPOSE_PROJECT_NAME"]) return true;
  try {
    return statSync(".env").isFile() && /COMPOSE_(FILE|PROJECT_NAME)/.test(readFileSync(".env", "utf8"));
  } catch {
    return false;
  }
}
