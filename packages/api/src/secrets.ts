/** The schemas for secrets. No response contains the value of a secret. */
import { timestamp } from "./definition-parts.ts";
import { array, type Infer, type Input, integer, object, string } from "./schema.ts";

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

export type SecretInput = Input<typeof secretValueSchema>;
export type Secret = Infer<typeof secretSchema>;
export type SecretList = Infer<typeof secretListSchema>;
