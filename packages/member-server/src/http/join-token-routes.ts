import { randomBytes } from "node:crypto";
import { joinTokenRequestSchema, type NewJoinToken } from "@mesolite/api";
import { addJoinToken, formatJoinToken, mastersOf, memberMasters, revokeJoinToken, validJoinTokens } from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { certificateSha256, sha256 } from "../machine/certificates.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { accessChanger } from "./access-changer.ts";
import { readJsonBody, type Routes } from "./route.ts";

const defaultLifetimeSeconds = 86_400;

export const joinTokenRoutes = {
  listJoinTokens: async (_request, _caller, { store }) =>
    jsonResponse({ joinTokens: validJoinTokens(await store.read(), Date.now()) }),
  async createJoinToken(request, { principal }, context) {
    const { keys, config, audit } = context;
    const change = accessChanger(request, context);
    const { role, lifetimeSeconds = defaultLifetimeSeconds } = await readJsonBody(request, joinTokenRequestSchema);
    const [id, secret] = [randomBytes(5).toString("hex"), randomBytes(16).toString("hex")];
    const info = { id, role, expiresAtMs: Date.now() + lifetimeSeconds * 1_000, createdBy: principal };
    audit.recordSubjects(request.raw, [`${role} token ${id}`]);
    const state = await change((before) => addJoinToken(before, { ...info, secretSha256: sha256(secret) }, Date.now()));
    // This master comes first, because it is known to be running.
    const addresses = memberMasters({ masters: mastersOf(state) })
      .toSorted((a, b) => Number(b.id === config.id) - Number(a.id === config.id))
      .map(({ ip, ports }) => ({ ip, port: ports.cluster }));
    const token = formatJoinToken({ role, id, secret, caSha256: certificateSha256(keys.ca.certificate), addresses });
    return jsonResponse({ ...info, token } satisfies NewJoinToken, 201);
  },
  async revokeJoinToken({ params }, _caller, { store }) {
    await store.change((state) => revokeJoinToken(state, params.id ?? ""));
    return { status: 204 };
  },
} satisfies Routes<MasterContext & { readonly audit: AuditLog }>;
