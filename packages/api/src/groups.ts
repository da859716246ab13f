/** Groups, and `POST /v2/apply`. */
import { appFields } from "./app-definition.ts";
import { appSchema } from "./apps.ts";
import { text, timestamp } from "./definition-parts.ts";
import { podFields } from "./pod-definition.ts";
import { podStatusSchema } from "./pods.ts";
import { array, boolean, type Infer, type Input, lazy, number, object, type Schema, string, union, unknown } from "./schema.ts";

const enforceRole = boolean("Whether new apps and pods in this top-level group must use the group's name as their role.");
const dependencies = array(
  text(),
  "The IDs of the apps and groups that this group depends on. If a deployment changes both this group and a dependency, the dependency is deployed first.",
);

const groupWithoutSubgroups = object({
  id: string("The ID of the group."),
  apps: array(appSchema, "The apps directly in the group, unless `embed` excludes them.").optional(),
  pods: array(podStatusSchema, "The pods directly in the group, unless `embed` excludes them.").optional(),
  dependencies,
  version: timestamp("The time of the last change."),
  enforceRole: enforceRole.optional(),
});

export interface Group extends Infer<typeof groupWithoutSubgroups> {
  readonly groups?: readonly Group[] | undefined;
}

export const groupSchema: Schema<Group, unknown, unknown> = groupWithoutSubgroups
  .extend(
    {
      groups: array(
        lazy<Group>(() => groupSchema),
        "The subgroups, unless `embed` excludes them.",
      ).optional(),
    },
    "A group of apps, pods and other groups.",
  )
  .named("Group");

export const unparsedListSchema = array(unknown());

/**
 * A group update whose members (apps, pods and subgroups) are left unparsed. A request may contain thousands of members, so
 * Marathon parses them later, one at a time.
 */
export const groupShellSchema = object({
  id: text("The ID, absolute or relative to the parent group.").optional("the ID in the URL"),
  apps: unparsedListSchema.optional(),
  pods: unparsedListSchema.optional(),
  groups: unparsedListSchema.optional(),
  dependencies: dependencies.max(1000).optional(),
  scaleBy: number("Multiplies the instance count of every app in the group, rounding up.").min(0).optional(),
  version: string("Rolls the group back to this version.").optional(),
  enforceRole: enforceRole.optional(),
});

const groupUpdateWithoutSubgroups = groupShellSchema.extend({
  apps: array(appFields, "The apps of the group. Existing apps that are not listed are removed.").optional(),
  pods: array(podFields, "The pods of the group. Existing pods that are not listed are removed. Mesolite only.").optional(),
});

export interface GroupInput extends Omit<Input<typeof groupUpdateWithoutSubgroups>, "groups"> {
  readonly groups?: readonly GroupInput[] | undefined;
}

export const groupUpdateSchema: Schema<unknown, unknown, GroupInput> = groupUpdateWithoutSubgroups
  .extend(
    {
      groups: array(
        lazy<GroupInput>(() => groupUpdateSchema),
        "The subgroups. Existing subgroups that are not listed are removed.",
      ).optional(),
    },
    "A new group, or an update of an existing group. Omitted fields keep their values.",
  )
  .named("Group");

export const groupPatchSchema = object(
  { enforceRole: enforceRole.optional() },
  "An update of the settings of a top-level group.",
).named("GroupPatch");

export const definitionsSchema = array(
  union([appFields, podFields, groupUpdateSchema, array(appFields)]),
  "A list whose items are apps, pods, groups or lists of apps. An object with a `containers` field is treated as a pod. An object with an `apps`, `pods` or `groups` field is treated as a group.",
).named("Definitions");

export const applyResultSchema = object(
  {
    version: timestamp("The new version of the root group."),
    deploymentIds: array(
      string().nullable(),
      "One entry for each definition: the ID of its deployment, or null if the definition changed nothing.",
    ),
  },
  "The deployments that were started.",
).named("ApplyResult");

export type Definitions = Input<typeof definitionsSchema>;
export type ApplyResult = Infer<typeof applyResultSchema>;
