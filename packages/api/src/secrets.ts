/** The schemas for secrets. No response contains the value of a secret. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, type Input, integer, object, string } from "./schema.ts";

export {
  registryHostOf,
  type RegistryLogin,
  registryLoginOf,
  registrySecretName,
  registrySecretValue,
} from "@mesolite/base/image-reference";

export const secretValueSchema = object(
  { value: string("The value as text.").optional(), base64: string("The value as Base64, for binary data.").optional() },
  "The value of a secret, from 1 byte to 64 KiB. Set either `value` or `base64`.",
).named("Secret");

export const secretSchema = object(
  {
    name: string("The name of the secret."),
    changedAt: timestamp("The time at which the value was last set."),
    changedBy: string("The principal that supplied the value.").optional(),
    apps: array(string(), "The apps and pods that use the secret."),
    jobs: array(string(), "The jobs that use the secret."),
    problem: string("Present if Marathon cannot decrypt the secret because it was encrypted with another key.").optional(),
  },
  "A stored secret, without its value.",
).named("Secret");

export const secretListSchema = object(
  {
    secrets: array(secretSchema, "The secrets, sorted by name."),
    encryption: object(
      {
        keyId: string("Identifies the key that encrypts new values."),
        pending: integer("The number of stored records that Marathon has yet to re-encrypt with that key."),
      },
      "The progress of a key rotation. Absent if Marathon has no key.",
    ).optional(),
  },
  "A list of secrets.",
).named("SecretList");

const earlierValueSchema = object(
  {
    name: string("The name of the secret or variable."),
    version: timestamp("When the value was set. This identifies it."),
    changedBy: string("The principal that set it.").optional(),
    reason: enumOf(
      ["replaced", "deleted", "discarded", "backup"],
      "`discarded`: the value came with a release that did not succeed. `backup`: it is from a backup that was restored.",
    ),
    endedAt: timestamp("When it became an earlier value."),
    endedBy: string("The principal that caused that.").optional(),
    expiresAt: timestamp("When Marathon deletes it."),
    isDestroyed: boolean("Whether a client has destroyed it."),
  },
  "A value that a secret or variable had, without the value itself.",
).named("EarlierValue");

export const earlierValueListSchema = object(
  { values: array(earlierValueSchema, "The values. A list is sorted by name, and then starts with the latest.") },
  "Earlier values of secrets or variables.",
).named("EarlierValueList");

export const earlierValueSelectionSchema = object(
  {
    project: string("The project or pattern whose variables are meant. Without it, the names are those of secrets.")
      .max(200)
      .optional(),
    names: array(string().max(200), "The names, which are changed together or not at all.").min(1).max(500),
    version: string("Selects one value. By default, a restore selects the previous value, and a destruction all.")
      .max(100)
      .optional(),
  },
  "A selection of earlier values.",
).named("EarlierValueSelection");

export type EarlierValue = Infer<typeof earlierValueSchema>;
export type EarlierValueList = Infer<typeof earlierValueListSchema>;
export type EarlierValueSelection = Infer<typeof earlierValueSelectionSchema>;
export type SecretInput = Input<typeof secretValueSchema>;
export type Secret = Infer<typeof secretSchema>;
export type SecretList = Infer<typeof secretListSchema>;
