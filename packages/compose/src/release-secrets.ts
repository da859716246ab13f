import { randomBytes } from "node:crypto";
import type { AppInput, SecretInput } from "@mesolite/api";
import type { ConvertedProject } from "./convert-compose.ts";

/** Returns the secrets of a release. Marathon stores a `generated` one only if it does not exist yet. */
export function releaseSecretsOf(projects: readonly ConvertedProject[]): {
  readonly secrets: ReadonlyMap<string, SecretInput>;
  readonly generated: readonly string[];
} {
  const secrets = new Map<string, SecretInput>(projects.flatMap(usedSecrets).map((name) => [name, {}]));
  const own = projects.flatMap((project) => project.secrets);
  for (const { name, value } of own)
    secrets.set(
      name,
      value === "generated" ? { value: randomBytes(32).toString("hex") } : { base64: Buffer.from(value).toString("base64") },
    );
  const generated = own.flatMap(({ name, value }) => (value === "generated" ? name : []));
  return { secrets, generated };
}

/** Includes the external secrets. `x-mesolite` can add any value, and Marathon reports the invalid ones. */
function usedSecrets({ group, sources }: ConvertedProject): readonly string[] {
  return (group.apps as readonly AppInput[])
    .flatMap(({ id, secrets }) => (sources.has(String(id)) ? Object.values(secrets ?? {}) : []))
    .flatMap((secret) => (typeof secret?.source === "string" ? secret.source.replace(/^\/+/, "") : []));
}
