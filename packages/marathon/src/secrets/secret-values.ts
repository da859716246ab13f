import { decodeBase64, type scheduler, type Secret, withOperationSecrets } from "@mesolite/wire";
import type { MarathonState } from "../state/marathon-state.ts";

/** How a task names a secret until its launch is sent: the value is none of the core's business. */
export function secretReference(name: string): Secret {
  return { type: "REFERENCE", reference: { name } };
}

/**
 * A call as the master is to get it, with the values of the secrets that it names.
 * @param open undefined: it can't be; a task without it is sent all the same
 */
export function withSecretValues(
  { secrets }: Pick<MarathonState, "secrets">,
  call: scheduler.Call,
  open: (sealed: Uint8Array, name: string) => Uint8Array | undefined,
): scheduler.Call {
  const { accept } = call;
  if (!accept?.operations) return call;
  const operations = withOperationSecrets(accept.operations, (secret) => {
    const name = secret.reference?.name ?? "";
    const sealed = decodeBase64(secrets.get(name)?.sealed ?? "");
    const data = sealed?.length ? open(sealed, name) : undefined;
    return data ? { type: "VALUE", value: { data } } : secret; // The agent says which one its task lacks.
  });
  return operations === accept.operations ? call : { ...call, accept: { ...accept, operations } };
}
