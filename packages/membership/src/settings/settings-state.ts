/** The stored form of the settings. A secret value is encrypted in the cluster state, and plain in a machine's own settings. */
import type { Infer } from "@mesolite/api";
import { array, enumOf, integer, object, record, string } from "@mesolite/api/schema";

const values = record(string());
export type SettingValues = Infer<typeof values>;

/**
 * An override replaces a flag that the machine got from `init` or `join` before `revision`. An override without a value only
 * removes that flag. `ip` is the address that the machine had at that time.
 */
const overrides = record(object({ value: string().optional(), revision: integer(), ip: string() }));

const editSchema = object({ key: string(), value: string().optional(), machineId: string().optional() });
export type SettingEdit = Infer<typeof editSchema>;

const changeSchema = object({
  /** The revision of the cluster state that started the change. */
  id: integer(),
  by: string(),
  atMs: integer(),
  summary: string(),
  state: enumOf(["applying", "rollingBack", "applied", "rolledBack"]),
  skipped: array(object({ machine: string(), reason: enumOf(["missing", "outdated"]) })),
  error: string().optional(),
});
export type ChangeRecord = Infer<typeof changeSchema>;

const rolloutSchema = changeSchema.extend({
  edits: array(editSchema),
  /** The IDs of the machines that use the edits, in the order of their turns. */
  reached: array(string()),
  /** The IDs of the leaders' machines. They come last, which saves elections. */
  leaders: array(string()),
  /** The only machine that may be restarting a daemon, and the revision at which its turn began. */
  turn: object({ machineId: string(), revision: integer() }),
});
export type Rollout = Infer<typeof rolloutSchema>;

export const settingsStateSchema = object({
  values,
  /** By machine ID. */
  overrides: record(overrides),
  /** The values that the flags of `init` have set, so that repeating the command does not undo later changes. */
  fromInit: object({ machineId: string(), values }).optional(),
  /** Its edits enter `values` and `overrides` after the last machine's turn. */
  rollout: rolloutSchema.optional(),
  /** The finished changes, newest first. */
  history: array(changeSchema),
});
export type SettingsState = Infer<typeof settingsStateSchema>;

/** The settings of one machine. */
export const machineSettingsSchema = object({
  values,
  overrides,
  /** Present while a rollout waits for these daemons of the machine. */
  turn: object({ revision: integer(), daemons: array(string()) }).optional(),
});
export type MachineSettings = Infer<typeof machineSettingsSchema>;
