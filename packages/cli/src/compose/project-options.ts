/** The options that select a Compose project. All but `--group` have the same meaning as in Docker Compose. */
import { posix } from "node:path";
import type { Command } from "commander";

export interface ProjectOptions {
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly projectName?: string;
  readonly projectDirectory?: string;
  readonly group?: string;
  /** Absent for a command that contacts no cluster. */
  readonly marathon?: string;
  /** Seconds, or 0 for never. */
  readonly expires?: number;
  readonly imagesFrom?: string | undefined;
  readonly dataFrom?: string | undefined;
}

export function addProjectOptions(command: Command): Command {
  const repeated = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value];
  return command
    .option("--env-file <file>", "read the variables of a Compose project from this file instead of .env; repeatable", repeated)
    .option("--profile <name>", "include the services of this Compose profile; repeatable", repeated)
    .option("-p, --project-name <name>", "name of the Compose project")
    .option("--project-directory <path>", "directory that the relative paths of a Compose project start from")
    .option("--group <id>", "group that contains the Compose project; on a cluster, the default is your team's group");
}

export const dataFromOption = [
  "--data-from <project>",
  "fill the new volumes of a Compose project from the latest backups of this project",
] as const;

/** @param name an ID, or the name of a project beside the one with `ownId` */
export function otherProjectId(name: string, ownId: string): string {
  return posix.resolve(name.includes("/") ? "/" : posix.dirname(ownId), name);
}

/** Returns one of the flags that are set. */
export function projectFlagIn({
  envFile,
  profile,
  projectName,
  projectDirectory,
  group,
  expires,
  imagesFrom,
  dataFrom,
}: ProjectOptions): string | undefined {
  const flags = {
    "--env-file": envFile,
    "--profile": profile,
    "--project-name": projectName,
    "--project-directory": projectDirectory,
    "--group": group,
    "--expires": expires,
    "--images-from": imagesFrom,
    "--data-from": dataFrom,
  };
  return Object.entries(flags).find(([, value]) => value !== undefined)?.[0];
}
