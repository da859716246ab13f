import { secretPrefix } from "@mesolite/base";
import { encodeBase64, type Secret, withExecutorSecrets } from "@mesolite/wire";
import type { Launchable } from "../state/task-run.ts";

/** A secret as a container's plan has it. The shell has closed the value before the core heard of it. */
export function closedSecret(secret: Secret | undefined): string {
  return secretPrefix + encodeBase64(secret?.value?.data ?? new Uint8Array());
}

/** Whether what is to run wants a secret in a variable, as a file, or to pull its image. */
export function hasSecrets(what: Launchable): boolean {
  return secretsIn(what).length > 0;
}

/** Why a container would lack a secret, as a sentence; undefined: it brings all that it wants. */
export function secretProblem(what: Launchable): string | undefined {
  const missing = secretsIn(what).find((secret) => !secret?.value);
  if (!missing) return undefined;
  const name = missing.reference?.name;
  return `The container references ${name === undefined ? "a secret" : `the secret '${name}'`} without a value, and this agent has no secret store`;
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
