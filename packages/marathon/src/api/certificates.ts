/** The REST routes for the certificates of routes. The server process serves the keys, because the core cannot decrypt them. */
import type { CertificateList } from "@mesolite/api";
import { forbidden, viewOf } from "../permissions/permissions.ts";
import { storeAcmeChange } from "../secrets/record-certificates.ts";
import { certificateId } from "../state/certificate-state.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import type { Read, Write } from "./request.ts";
import { refusalResponse } from "./responses.ts";

export const listCertificates: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const { statuses } = state.certificates;
  const certificates = [...statuses.keys()]
    .sort()
    .map((id) => statuses.get(id)!)
    .filter(({ services }) => services.some(canView));
  const pieces = arrayPieces(certificates, (one) => JSON.stringify({ ...one, services: one.services.filter(canView) }));
  return { status: 200, body: objectPieces<CertificateList>("certificates", pieces) };
};

export const resetCertificateDelay: Write = (turn, [name = ""], request) => {
  const { state } = turn;
  const host = name.toLowerCase();
  const services = state.certificates.statuses.get(certificateId({ host }))?.services.filter(viewOf(state, request)) ?? [];
  if (services.length === 0)
    return refusalResponse({ kind: "notFound", message: `No app or pod uses an ACME certificate for '${host}'` });
  const refusals = services.flatMap((id) => forbidden(state, request, "update_apps", id) ?? []);
  if (refusals.length === services.length) return refusalResponse(refusals[0]!);
  const record = state.certificates.acmeHosts.get(host);
  if (record?.failure)
    storeAcmeChange(turn, { kind: "host", host, record: { ...record, failure: { ...record.failure, retryAtMs: 0 } } });
  return { status: 204 };
};
