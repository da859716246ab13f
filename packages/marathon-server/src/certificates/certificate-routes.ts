import { timingSafeEqual } from "node:crypto";
import {
  type Caller,
  forbidden,
  forbiddenCertificateKeys,
  type MarathonState,
  type SecretSeal,
  secretPath,
} from "@mesolite/marathon";
import { type HttpRequest, type HttpResponse, jsonResponse, responseSignal } from "@mesolite/net";
import type { AuditLog, SecretBox } from "@mesolite/service";
import { errorResponse } from "../http/error-response.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import type { CertificateManager } from "./certificate-manager.ts";

export interface CertificateRouteParts {
  readonly state: () => MarathonState;
  readonly certificates: CertificateManager;
  readonly options: Pick<MarathonOptions, "proxyPrincipals">;
  readonly reencryptor?: { countPending(): number } | undefined;
  readonly audit?: AuditLog | undefined;
}

/** Handles `GET /v2/certificates/keys`. Each response that contains a key is recorded in the audit log. */
export async function getCertificateKeys(
  parts: CertificateRouteParts,
  request: HttpRequest,
  caller: Caller,
): Promise<HttpResponse> {
  const { query } = request;
  const groups = [...new Set(query.getAll("group"))];
  const proxy = query.get("proxy") ?? undefined;
  if (groups.length === 0 || groups.length > 100 || (proxy?.length ?? 0) > 100)
    return errorResponse(422, "invalidParameter", "Specify 1 to 100 `group` parameters, and a `proxy` of at most 100 characters");
  const denial = denialOf(parts, caller, groups);
  if (denial !== undefined) return errorResponse(403, "forbidden", denial);
  const after = query.get("after") ?? undefined;
  const page = await parts.certificates.keys({ groups, after, proxy }, responseSignal(request.response));
  if (!page) return errorResponse(503, "unavailable", "Marathon is loading the certificates; retry later");
  const ids = page.changed.filter(({ pem, users }) => (pem ?? users) !== undefined).map(({ id }) => id);
  if (ids.length > 0) parts.audit?.recordAction(request.raw, `GET /v2/certificates/keys (${ids.length}): ${ids.join(", ")}`);
  return { ...jsonResponse(page), headers: { "Cache-Control": "no-store" } };
}

/** Returns why the caller may not fetch the keys of these groups. Being authenticated is never enough. */
function denialOf({ state, options }: CertificateRouteParts, caller: Caller, groups: readonly string[]): string | undefined {
  if (state().config.acls) return groups.flatMap((group) => forbiddenCertificateKeys(state(), caller, group) ?? [])[0]?.message;
  const { principal } = caller;
  if (principal === undefined || options.proxyPrincipals.includes(principal)) return undefined;
  return `The principal "${principal}" may not fetch the private keys of certificates. Add it to Marathon's --proxy_principals`;
}

/**
 * Returns the encryption for the secrets in a caller's request, which also validates certificates. The validation is skipped if the
 * core is going to deny the request, because its error message names hosts.
 */
export function sealFor({ state, certificates, reencryptor }: CertificateRouteParts, box: SecretBox, caller: Caller): SecretSeal {
  return {
    get keyId() {
      return box.keyId;
    },
    countPending: () => reencryptor?.countPending() ?? 0,
    encrypt: (value, name) => box.encrypt(value, name),
    decrypt: (sealed, name) => box.decrypt(Buffer.from(sealed, "base64"), name),
    matches: (sealed, value, name) => {
      const stored = box.decrypt(Buffer.from(sealed, "base64"), name);
      return stored?.length === value.length && timingSafeEqual(stored, value);
    },
    certificateProblem: (value, name) =>
      forbidden(state(), caller, state().secrets.has(name) ? "update_apps" : "create_apps", secretPath(name))
        ? undefined
        : certificates.replacementProblem(value, name),
  };
}
