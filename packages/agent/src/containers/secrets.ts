import { secretPrefix } from "@mesolite/base";
import { encodeBase64, type Secret, withExecutorSecrets } from "@mesolite/wire";
import type { Launchable } from "../state/task-run.ts";

/**
 * Encodes a secret for a container spec. The value is already encrypted: the agent server encrypts secrets before they reach the
 * core.
 */
export function encryptedSecret(secret: Secret | undefined): string {
  return secretPrefix + encodeBase64(secret?.value?.data ?? new Uint8Array());
}

/** Whether the task or executor uses a secret in a variable, in a volume, or for pulling its image. */
export function hasSecrets(launchable: Launchable): boolean {
  return secretsIn(launchable).length > 0;
}

/** Returns an error message if any referenced secret has no value, and undefined otherwise. */
export function secretProblem(launchable: Launchable): string | undefined {
  const missing = secretsIn(launchable).find((secret) => !secret?.value);
  if (!missing) return undefined;
  const name = missing.reference?.name;
  return `The container references ${name === undefined ? "a secret" : `the secret '${name}'`} but does not include its value. This agent has no secret store to read the value from`;
}

function secretsIn({ command, container }: Launchable): Secret[] {
  const found: Secret[] = (command?.environment?.variables ?? [])
    .filter(({ type, secret }) => type === "SECRET" && !secret)
    .map(() => ({}));
  withExecutorSecrets({ executor_id: { value: "" }, command, container }, (secret) => {
    found.push(secret);
    return secret;
  });
  return found;
}
