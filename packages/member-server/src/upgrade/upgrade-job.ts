/** The files through which the member daemon and the installer cooperate. They are of different versions, so the format is fixed. */
import { join } from "node:path";
import { type Infer, installationSchema } from "@mesolite/api";
import { boolean, enumOf, integer, object, string } from "@mesolite/api/schema";
import { validate } from "@mesolite/membership";
import type { Layout } from "../machine/layout.ts";
import { readJsonFile, writeJson } from "../machine/machine-files.ts";

export function upgradePaths({ dir, run, logs, pidFile }: Layout) {
  const root = join(dir, "upgrade");
  return {
    root,
    job: join(root, "job.json"),
    /** A script that runs the installer of the kept installation. */
    installer: join(root, "installer"),
    packages: join(root, "packages"),
    /** One directory for each turn whose files are still needed. */
    turns: join(root, "turns"),
    /** An .rpm cannot be rebuilt from its installation, so the files are kept. */
    rpm: (version: string): string => join(root, `mesolite-${version.replace(/\+.*/, "")}.rpm`),
    log: join(logs, "upgrade.log"),
    installerPid: pidFile("installer"),
    /** The process of `--foreground`, which restarts the member daemon on SIGUSR2. */
    supervisorPid: join(run, "supervisor.pid"),
    /** That process adds a line for each exit of the member daemon during an upgrade. */
    exits: join(run, "member-exits"),
  } as const;
}

/** An installation that can be put in place: with the package manager if `file` exists, and otherwise by copying `tree`. */
const sourceSchema = object({ version: string(), tree: string(), file: string().optional() });
export type Source = Infer<typeof sourceSchema>;

const jobSchema = object({
  turnId: string(),
  state: enumOf(["requested", "installing", "reverting", "done", "failed"]),
  /** The member daemon that has made the request. */
  memberPid: integer(),
  kind: installationSchema.fields.kind,
  root: string(),
  isRollback: boolean(),
  timeoutMs: integer(),
  from: sourceSchema,
  to: sourceSchema,
  /** The target of a rollback, for as long as the machine runs the version `of`. */
  previous: sourceSchema.extend({ of: string() }).optional(),
  error: string().optional(),
});
export type UpgradeJob = Infer<typeof jobSchema>;

export function readJob(layout: Layout): Promise<UpgradeJob | undefined> {
  return readJsonFile(upgradePaths(layout).job, (value) => validate(jobSchema, value));
}

export function writeJob(layout: Layout, job: UpgradeJob): Promise<void> {
  return writeJson(upgradePaths(layout).job, job);
}

export function isPending(job: UpgradeJob | undefined): boolean {
  return job !== undefined && job.state !== "done" && job.state !== "failed";
}
