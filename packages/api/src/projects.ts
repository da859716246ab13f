/** Compose projects and their variables. Apache Marathon has neither. */
import { timestamp } from "./definition-parts.ts";
import { projectSourcesSchema, revisionSchema } from "./objections.ts";
import { releaseSchema } from "./releases.ts";
import { array, boolean, type Infer, object, record, string, unknown } from "./schema.ts";

export const protectionRequestSchema = object(
  {
    branch: string("The project is released only from a clean checkout of this branch.").max(255).optional(),
    releasers: array(
      string("A principal, or in a request also the name of a token.").max(255),
      "Only these may change the project.",
    )
      .max(100)
      .optional(),
  },
  "The rules that protect a project. At least one is required.",
).named("ProtectionRequest");
export type ProtectionRequest = Infer<typeof protectionRequestSchema>;

export const protectionSchema = object(
  {
    ...protectionRequestSchema.fields,
    protectedBy: string("The user who has set the rules, and may change them as an administrator may.").optional(),
    protectedAt: timestamp("When the rules were set."),
  },
  "The protection of a project. It stays when the services are removed.",
).named("ProjectProtection");
export type ProjectProtection = Infer<typeof protectionSchema>;

const projectRecordSchema = object(
  {
    id: string("The ID of the project's group."),
    services: array(string(), "The IDs of its services."),
    sources: projectSourcesSchema.optional(),
    revision: revisionSchema.describe("The commit that was last applied, or that a rollback has returned to.").optional(),
    protection: protectionSchema.optional(),
  },
  "What Marathon stores about a project.",
);
export type ProjectRecord = Infer<typeof projectRecordSchema>;

export const projectSchema = object(
  {
    ...projectRecordSchema.fields,
    stopped: array(string(), "The services that a stop has suspended."),
    release: releaseSchema.describe("The newest release.").optional(),
    expiresAt: timestamp("When the project is removed with its volumes, secrets and variables.").optional(),
  },
  "A deployed Compose project.",
).named("Project");
export type Project = Infer<typeof projectSchema>;

export const projectListSchema = object(
  { projects: array(projectSchema, "The projects, by ID.") },
  "The Compose projects.",
).named("ProjectList");
export type ProjectList = Infer<typeof projectListSchema>;

const variableSchema = object(
  {
    name: string("The name."),
    owner: string("The project that has the variable, or the pattern from which it gets it."),
    changedAt: timestamp("When the value was last set."),
    changedBy: string("The principal that set it.").optional(),
    value: string("With `values=true`, the value.").optional(),
  },
  "A value for `${NAME}` in the files of a project.",
).named("Variable");
export type Variable = Infer<typeof variableSchema>;

export const variableListSchema = object(
  {
    variables: array(variableSchema, "The variables, by name."),
    mayChange: boolean("Whether the caller may change the project. Only then does it get the values."),
  },
  "The variables of a project.",
).named("VariableList");
export type VariableList = Infer<typeof variableListSchema>;

export const variableChangeSchema = object(
  {
    set: record(string(), "The new values by name, each of at most 64 KiB.").optional(),
    unset: array(string(), "The names of the variables to delete.").optional(),
  },
  "Changes of variables, which are stored together or not at all.",
).named("VariableChange");
export type VariableChange = Infer<typeof variableChangeSchema>;

export const pastedProjectSchema = object(
  {
    text: string("The Compose file."),
    name: string("The name of the project. The default is the file's `name`.").optional(),
    group: string("The group that contains the project, such as that of a team.").optional(),
  },
  "A new project that needs no local files.",
);
export type PastedProject = Infer<typeof pastedProjectSchema>;

export const conversionSchema = object(
  {
    id: string("The ID of the project.").optional(),
    errors: array(string(), "Why the file cannot be deployed, with line numbers."),
    warnings: array(string(), "What works differently than in Docker."),
    pulling: string("An image that an agent is still pulling. Repeat the request.").optional(),
    release: record(unknown(), "The body for `POST /v2/releases`.").optional(),
  },
  "A converted Compose file.",
).named("Conversion");
export type Conversion = Infer<typeof conversionSchema>;
