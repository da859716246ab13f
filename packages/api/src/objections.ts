/** The reasons why Marathon considers a valid change unsafe, and the facts about a Compose project that it needs for them. */
import { array, boolean, enumOf, type Infer, integer, object, record, string } from "./schema.ts";

const objectionCodes = {
  outage: "Working instances would stop, and their replacements cannot run.",
  placementUnknown: "Working instances would stop, and the master has not reported whether their replacements can run.",
  contentMissing: "The cluster no longer has the image or the files that a rollback needs.",
  accessOpened: "A change would remove the access rules that another user has added to a route, or a rollback would weaken one.",
  dataHidden: "A Compose service would no longer see its data.",
  databaseVersion: "Another major version of PostgreSQL would start on existing data.",
  filesConflict: "An upload would overwrite files that a service has changed.",
  filesDeleted: "An upload lacks files of a volume that may be data.",
  filesUnchecked: "An agent has not reported what an upload would change in a volume.",
  projectRenamed: "A project would start without the data that it has under another name.",
  serviceFromOtherFiles: "A service would be removed or replaced by other files than those that deployed it.",
  otherFiles: "A release has other Compose files, profiles or env files than its project records.",
  outdatedCheckout: "A release comes from a checkout that lacks the deployed commit.",
  notFromProject: "The group of a project has members that are not its services.",
  variableUnset: "A variable or env file that a service was deployed with is missing.",
  variableDiffers: "A variable would get another value than the one that is stored, or that another checkout has supplied.",
  projectProtected: "The protection of a project forbids the change.",
  expiryAdded: "An existing project would get an expiry.",
} as const;

const name = (description: string): ReturnType<typeof string> => string(description).max(1000);

export const revisionSchema = object(
  {
    commit: name("The hash of the commit."),
    branch: name("The branch, also of a detached checkout. A pull request in CI is a branch such as `7/merge`.").optional(),
    hasChanges: boolean("Whether the checkout differed from the commit, or a Compose file was not part of it."),
    isPushed: boolean("Whether the branch of the remote `origin` had the commit.").optional(),
    repository: name("The address of `origin`, without scheme and credentials.").optional(),
  },
  "The state of the Git checkout that was applied.",
);
export type Revision = Infer<typeof revisionSchema>;

const consentSchema = enumOf(["downtime", "dataLoss", "removal", "openAccess", "otherValues", "otherFiles", "outdatedCheckout"]);
export type Consent = Infer<typeof consentSchema>;

export const objectionSchema = object(
  {
    code: enumOf(
      Object.keys(objectionCodes) as (keyof typeof objectionCodes)[],
      `Later releases may add codes.\n\n${Object.entries(objectionCodes)
        .map(([code, meaning]) => `- \`${code}\`: ${meaning}`)
        .join("\n")}`,
    ),
    id: string("The ID of the app, pod or group."),
    text: string("The harm and the ways to proceed, in English."),
    consent: consentSchema.describe("The value of `accept` that overrides the objection. Absent if none does.").optional(),
    revision: revisionSchema.describe("For `outdatedCheckout`, the deployed commit.").optional(),
  },
  "A harm that a change would cause.",
).named("Objection");
export type Objection = Infer<typeof objectionSchema>;

export const enforcement = {
  enforce: boolean("Rejects the change with status 409 if its plan has objections. Mesolite only.").default(false),
  accept: array(consentSchema, "With `enforce`, the kinds of harm that the caller accepts.").optional(),
  uploadIndex: array(
    string("UPLOAD:INDEX"),
    "The hashes of uploaded files, and of a blob with only their index, which is enough for a plan.",
  ).optional(),
};

const serviceInputSchema = object(
  {
    kind: enumOf(["variable", "file"], "A variable, or a file in `env_file`."),
    name: name("The name or path."),
    state: enumOf(["set", "empty", "unset"], "A file that does not exist is `unset`."),
    fields: array(
      name("A path such as /env/KEY, or /files/PATH for the content of a config."),
      "The fields whose values plans must mask because of this input.",
    ).max(5000),
    copies: array(name("A path."), "The environment variables among `fields` that have exactly this value.").max(5000).optional(),
  },
  "A value from outside the Compose files.",
);
export type ServiceInput = Infer<typeof serviceInputSchema>;

const localValueSchema = object(
  {
    name: name("The name of the variable."),
    digest: string("A hash of the project's ID, the name and the value. No route returns it.").max(64),
    envFile: name("The file of `env_file` that passes the value on.").optional(),
    isCommitted: boolean("Whether the value's file is in the repository, and unchanged.").optional(),
  },
  "A value from an env file that the project uses, and that the cluster does not store.",
);
export type LocalValue = Infer<typeof localValueSchema>;

const paths = (description: string) =>
  array(name("A path from the project directory, or `-` for standard input and any file outside the checkout."), description).max(
    1000,
  );

export const projectSourcesSchema = object(
  {
    directory: name("The path of the project directory in the checkout."),
    files: paths("The Compose files, in order."),
    profiles: array(name("A name."), "The active profiles, sorted.").max(1000),
    envFiles: paths("The env files that replace `.env`."),
  },
  "The files and profiles with which a project is released.",
).named("ProjectSources");
export type ProjectSources = Infer<typeof projectSourcesSchema>;

export const projectOriginSchema = object(
  {
    namedBy: enumOf(["directory", "file", "command"], "What chose the name of the project."),
    checkout: array(name("An opaque ID."), "The IDs of the project's directory. Directories that share one are the same.").max(4),
    repository: name("An opaque ID that all clones of the project's directory share.").optional(),
    revision: revisionSchema.optional(),
    history: array(name("A hash."), "Commits whose changes `revision` contains. The deployed commit must be among them.")
      .max(1000)
      .optional(),
    sources: projectSourcesSchema.optional(),
    differingVariables: array(name("A name."), "The stored variables that the client has with another value.")
      .max(1000)
      .optional(),
    overriddenVariables: array(name("A name."), "The stored variables that have replaced another value of an uncommitted `.env`.")
      .max(1000)
      .optional(),
    localValues: array(localValueSchema, "Only a checkout or token that has supplied the current ones may change these.")
      .max(10_000)
      .optional(),
    committedSecrets: array(name("A name."), "The secrets whose files are in the repository, and unchanged.")
      .max(1000)
      .optional(),
    secretsFromVariables: array(name("A name."), "The secrets that follow a stored variable or the Compose file.")
      .max(1000)
      .optional(),
    definedSecrets: array(name("A name."), "The secrets that hold configs or labels. Their earlier values are not out of date.")
      .max(1000)
      .optional(),
    expiresInSeconds: integer(
      "Removes the project with its data after this time. 0 cancels that, and the default changes nothing.",
    )
      .min(0)
      .max(366 * 86_400)
      .optional(),
    files: array(name("A relative path."), "The Compose files, by their standard names.").max(1000),
    fixedVolumes: array(name("A name."), "The volumes with `name`, which Docker shares between projects.").max(5000),
    services: record(
      object(
        {
          file: name("The first of `files` that defines the service."),
          inputs: array(serviceInputSchema, "The variables and env files that the service uses.").max(5000),
        },
        "A service.",
      ),
      "The active services by app ID.",
    ),
  },
  "The source of a Compose project.",
).named("ProjectOrigin");
export type ProjectOrigin = Infer<typeof projectOriginSchema>;
