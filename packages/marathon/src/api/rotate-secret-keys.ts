/** Handles a change of the keys that encrypt secrets. No value changes, so no task restarts. */
import { withSecretKeys } from "../config.ts";
import type { Encrypted } from "../model/acme-records.ts";
import { canDecrypt, reencrypted, type Reencryption } from "../model/stored-secret.ts";
import { storeAcmeChange } from "../secrets/record-certificates.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { wakeUsers } from "./secrets.ts";

export function onSecretKeysChanged(turn: Turn, keyIds: readonly string[]): void {
  const { state } = turn;
  const undecryptable = [...state.secrets.values()].filter((secret) => !canDecrypt(state, secret));
  state.config = withSecretKeys(state.config, keyIds);
  state.certificates.revision++;
  if (undecryptable.length > 0) wakeUsers(turn, new Set(undecryptable.map(({ name }) => name)));
}

/** Replaces only the ciphertexts that are still stored, because a client may have changed the record in the meantime. */
export function storeReencryption(turn: Turn, change: Reencryption): void {
  const { secrets, earlierValues, certificates, reencryptions } = turn.state;
  const { kind, name, keyId } = change;
  const convert = <T extends Encrypted>(value: T): T => {
    const sealed = reencrypted(change, value.sealed);
    return sealed === value.sealed ? value : { ...value, sealed, keyId };
  };
  const [secret, host, account] = [secrets.get(name), certificates.acmeHosts.get(name), certificates.acmeAccount];
  if (kind === "secret" && secret) {
    const converted = {
      ...convert(secret),
      rotatedOut: secret.rotatedOut?.map((sealed) => reencrypted(change, sealed)),
      pending: secret.pending && convert(secret.pending),
    };
    secrets.set(name, converted);
    reencryptions.set(name, change);
    certificates.revision++;
    turn.persist(storeKeys.secret(name), converted);
  } else if (kind === "earlierValue") {
    for (const value of earlierValues.of(name)) {
      const sealed = reencrypted(change, value.sealed);
      if (sealed !== value.sealed) earlierValues.put(turn, { ...value, sealed, keyId });
    }
  } else if (kind === "acmeHost" && host) {
    const certificate = host.certificate && { ...host.certificate, pem: convert(host.certificate.pem) };
    const order = host.order && { ...host.order, key: convert(host.order.key) };
    storeAcmeChange(turn, { kind: "host", host: name, record: { ...host, certificate, order } });
  } else if (kind === "acmeAccount" && account)
    storeAcmeChange(turn, { kind: "account", account: { ...account, key: convert(account.key) } });
}
