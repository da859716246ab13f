import { decodeBase64, type scheduler, type Secret, withOperationSecrets } from "@mesolite/wire";
import type { MarathonState } from "../state/marathon-state.ts";

/** Tasks refer to secrets by name until the launch is sent, so that the core never handles a plaintext value. */
export function secretReference(name: string): Secret {
  return { type: "REFERENCE", reference: { name } };
}

/**
 * Replaces the secret references in a call with their values, just before the call is sent to the master.
 * @param decrypt returns undefined if the value cannot be decrypted; the task is then sent without it
 */
export function withSecretValues(
  { secrets }: Pick<MarathonState, "secrets">,
  call: scheduler.Call,
  decrypt: (sealed: Uint8Array, name: string) => Uint8Array | undefined,
): scheduler.Call {
  const { accept } = call;
  if (!accept?.operations) return call;
  const operations = withOperationSecrets(accept.operations, (secret) => {
    const name = secret.reference?.name ?? "";
    const stored = secrets.get(name);
    const value = stored?.pending && stored.pending.release === secret.reference?.key ? stored.pending : stored;
    const sealed = decodeBase64(value?.sealed ?? "");
    const data = sealed?.length ? decrypt(sealed, name) : undefined;
    // If there is no value, keep the reference. The agent then reports which secret the task is missing.
    return data ? { type: "VALUE", value: { data } } : secret;
  });
  return operations === accept.operations ? call : { ...call, accept: { ...accept, operations } };
}
