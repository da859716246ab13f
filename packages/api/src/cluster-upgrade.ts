/** Upgrades of a cluster from `mesolite init`. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

/** About ten times the size of a package with Node.js. */
export const maxPackageBytes = 512 * 2 ** 20;
/** Three kinds for two architectures, and the npm package. */
export const maxUpgradePackages = 7;

const sha256 = string("The SHA-256 hash of the file, in hexadecimal.", { pattern: /^[\da-f]{64}$/ });
const kind = enumOf(["deb", "rpm", "tarball", "npm"], "The kind of package.");
const machine = string("The name of the machine.").max(300);

export const upgradePackageSchema = object(
  {
    sha256,
    kind,
    arch: string("The architecture, as Node.js names it. Absent for the npm package.").optional(),
    version: string("The version of Mesolite."),
    gitSha: string("The commit from which a tarball or an npm package was built.").optional(),
  },
  "An uploaded package.",
);
export type UpgradePackage = Infer<typeof upgradePackageSchema>;

export const installationSchema = object(
  {
    kind,
    arch: string("The architecture, as Node.js names it."),
    problem: string("The reason why the installation cannot be replaced.").optional(),
    warning: string("A limit of a rollback on this machine.").optional(),
    previous: string("The version to which a rollback returns.").optional(),
    turn: object(
      {
        id: string("The ID of the turn."),
        state: enumOf(["prepared", "installing", "done", "failed"], "`installing` includes the checks, and a revert."),
        error: string("The cause of the failure, and the state in which it left the machine.").optional(),
      },
      "The machine's last turn in an upgrade.",
    ).optional(),
  },
  "The installation of Mesolite on a machine.",
);
export type InstallationReport = Infer<typeof installationSchema>;

export const upgradeSchema = object(
  {
    id: integer("The ID of the upgrade."),
    by: string("The principal that requested it."),
    atMs: integer("The time of the request, in milliseconds since the epoch."),
    version: string("The version that is installed, or that a rollback removes."),
    isRollback: boolean("Whether the machines return to their previous installations."),
    timeoutMs: integer("The time in which a machine must become healthy."),
    state: enumOf(["running", "cancelling", "finished", "failed", "cancelled"], "The last three states are final."),
    machine: machine.describe("The machine whose turn it is.").optional(),
    done: array(machine, "The machines that have finished."),
    remaining: array(machine, "The other machines, in the order of their turns."),
    error: string("The cause of the failure.").optional(),
  },
  "The progress or the result of the last upgrade.",
);
export type Upgrade = Infer<typeof upgradeSchema>;

export const upgradeRequestSchema = object(
  {
    packages: array(sha256, "The uploaded packages. Empty for a rollback.").max(maxUpgradePackages),
    isRollback: boolean("Returns the machines of the last upgrade to their previous installations.").optional(),
    allowsDowngrade: boolean("Accepts a version that is older than that of a machine.").optional(),
    timeoutSeconds: integer("The time in which a machine must become healthy. The default is 180.").min(30).max(7_200).optional(),
    skip: array(machine, "The machines to leave out.").optional(),
  },
  "An upgrade or a rollback.",
);
export type UpgradeRequest = Infer<typeof upgradeRequestSchema>;

const planSchema = object(
  {
    version: upgradeSchema.fields.version,
    steps: array(
      object({ machine, kind, from: string("Its current version."), to: string("Its version afterwards.") }),
      "The machines that change, in the order of their turns.",
    ),
    notes: array(string(), "Consequences of the plan."),
    upgrade: upgradeSchema.describe("Absent in a dry run, unless the same upgrade is already running.").optional(),
  },
  "The plan of an upgrade.",
);
export type UpgradePlan = Infer<typeof planSchema>;

const file = string("The package.", { format: "binary" });
const params = { sha256: "The SHA-256 hash of the file." };

export const upgradeOperations = {
  uploadPackage: {
    method: "POST",
    path: "/upgrade/packages/{sha256}",
    access: "admin",
    summary: "Upload a package of up to 512 MiB, which is deleted an hour after its last use",
    params,
    body: file,
    response: upgradePackageSchema,
    errors: ["invalidPackage"],
  },
  getPackage: {
    method: "GET",
    path: "/upgrade/packages/{sha256}",
    access: "principal",
    summary: "Download a package from the master that receives the request; only for administrators and machines",
    params,
    response: file,
    errors: ["notFound"],
  },
  startUpgrade: {
    method: "POST",
    path: "/upgrade",
    access: "admin",
    summary: "Start an upgrade or a rollback, which the machines carry out one at a time",
    query: { dryRun: boolean("Only returns the plan.").default(false) },
    body: upgradeRequestSchema,
    response: planSchema,
    errors: ["invalidPackage", "notFound", "machineNotFound", "versionTooOld", "quorumAtRisk", "conflict"],
  },
  getUpgrade: {
    method: "GET",
    path: "/upgrade",
    access: "admin",
    summary: "Get the progress or the result of the last upgrade",
    response: object({ upgrade: upgradeSchema.optional() }, "The last upgrade, if there has been one."),
  },
  cancelUpgrade: {
    method: "DELETE",
    path: "/upgrade",
    access: "admin",
    summary: "Stop an upgrade after the machine that is being changed, or dismiss a failure",
    response: upgradeSchema,
    errors: ["conflict"],
  },
} as const;
