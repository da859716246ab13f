/** Handles the events of the server process's certificate manager. */
import type { MarathonEvent } from "../messages.ts";
import type { AcmeChange } from "../model/acme-records.ts";
import { certificateId } from "../state/certificate-state.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";

export function storeAcmeChange(turn: Turn, change: AcmeChange): void {
  const { certificates } = turn.state;
  certificates.revision++;
  if (change.kind === "account") {
    certificates.acmeAccount = change.account;
    turn.persist(storeKeys.acmeAccount, change.account);
    return;
  }
  if (change.record) certificates.acmeHosts.set(change.host, change.record);
  else certificates.acmeHosts.delete(change.host);
  turn.persist(storeKeys.acmeHost(change.host), change.record);
}

export function onCertificatesChecked(
  turn: Turn,
  { changed, removed, passwordProblems }: Extract<MarathonEvent, { kind: "certificatesChecked" }>,
): void {
  if (passwordProblems) turn.state.certificates.passwordProblems = new Map(passwordProblems);
  const { statuses } = turn.state.certificates;
  for (const id of removed) statuses.delete(id);
  for (const certificate of changed) statuses.set(certificateId(certificate), certificate);
}
