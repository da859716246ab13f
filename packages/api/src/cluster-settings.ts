/** The settings of a cluster from `mesolite init`. No response contains the value of a secret. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

const key = string("A daemon and one of its flags, such as `marathon.max_running_deployments`.").max(200);
const machine = string("The name of the machine.").max(300);
const isHidden = boolean("Whether `value` is a placeholder for a secret.").optional();

const settingSchema = object(
  {
    key,
    help: string("What the setting does."),
    type: string("The type of the flag, such as `int` or `duration`."),
    expected: string("The valid values, if the type allows others.").optional(),
    default: string("The value that applies if none is set.").optional(),
    scope: enumOf(["cluster", "machine", "none"], "Where a value can be set: anywhere, only for one machine, or nowhere."),
    restarts: string("The daemon that a change restarts.").optional(),
    value: string("The value for the whole cluster.").optional(),
    isHidden,
    overrides: array(
      object({ machine, value: string("The value on that machine."), isHidden }),
      "The machines with their own value, including those that got it as a flag of `init` or `join`.",
    ),
  },
  "A setting.",
);
export type Setting = Infer<typeof settingSchema>;

const editSchema = object({
  key,
  value: string("The new value. If it is absent, the setting is removed.").optional(),
  machine: machine.describe("The machine whose override changes. Absent for the whole cluster.").optional(),
});

export const settingsRequestSchema = object(
  { edits: array(editSchema, "The edits, which are applied or rolled back together.").min(1).max(50) },
  "A change of settings.",
);
export type SettingsRequest = Infer<typeof settingsRequestSchema>;

const skippedSchema = object({
  machine,
  reason: enumOf(["missing", "outdated"], "The machine does not respond, or runs a release without settings."),
});

export const settingsChangeSchema = object(
  {
    id: integer("The ID of the change."),
    by: string("The principal that requested it."),
    atMs: integer("The time of the request, in milliseconds since the epoch."),
    summary: string("The edits, as one line of text."),
    state: enumOf(["applying", "rollingBack", "applied", "rolledBack"], "The last two states are final."),
    machine: machine.describe("The machine that is applying the change or rolling it back.").optional(),
    remaining: integer("The number of machines after that one."),
    skipped: array(skippedSchema, "The machines that get the settings when they return or are upgraded."),
    error: string("The reason for the rollback.").optional(),
    notes: array(string(), "Consequences of the change. Only the response to its request has them.").optional(),
  },
  "The progress or the result of a change.",
);
export type SettingsChange = Infer<typeof settingsChangeSchema>;

export const settingListSchema = object(
  {
    settings: array(settingSchema, "The settings, sorted by key. A change appears here when all machines have applied it."),
    unknown: array(skippedSchema, "The machines whose flags from `init` or `join` could not be read."),
  },
  "The settings of the cluster.",
);
export type SettingList = Infer<typeof settingListSchema>;
