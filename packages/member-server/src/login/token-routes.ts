import { type NamedToken, tokenRequestSchema } from "@mesolite/api";
import { formatNamedToken, oneLine, tokenPrincipalPrefix } from "@mesolite/base";
import { addToken, type ClusterState, isTokenName, mayActForTeam, namedTokens, refuse, removeUser } from "@mesolite/membership";
import { clusterPassword, jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import { accessChanger } from "../http/access-changer.ts";
import { awaitReload } from "../http/await-reload.ts";
import { type Caller, chosenTeam, readJsonBody, type Routes } from "../http/route.ts";
import { verifiersOf } from "../machine/passwords.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { collectTokenUses } from "./collect-token-uses.ts";

const defaultLifetimeSeconds = 90 * 86_400;

export const tokenRoutes = {
  async listTokens(_request, caller, context) {
    await collectTokenUses(context);
    return jsonResponse({ tokens: tokensFor(await context.store.read(), caller) });
  },

  async createToken(request, caller, context) {
    const change = accessChanger(request, context);
    const {
      name,
      team: wanted,
      projects,
      lifetimeSeconds = defaultLifetimeSeconds,
    } = await readJsonBody(request, tokenRequestSchema);
    context.audit.recordSubjects(request.raw, [tokenPrincipalPrefix + name]);
    const team = chosenTeam(caller, wanted, "token");
    if (team === undefined) throw new ClusterError("invalidField", "A token belongs to one team. Name it with --team");
    const [password, createdAtMs] = [clusterPassword(), Date.now()];
    const token = {
      name,
      team,
      projects,
      createdBy: caller.principal,
      createdAtMs,
      expiresAtMs: createdAtMs + lifetimeSeconds * 1_000,
    };
    const stored = namedTokens(await change((state) => addToken(state, token, verifiersOf(password))));
    const principal = stored.find((one) => one.name === name && one.team === team)?.principal ?? tokenPrincipalPrefix + name;
    context.audit.recordSubjects(request.raw, [principal]);
    await awaitReload(context);
    return jsonResponse(
      { ...token, principal, token: formatNamedToken(principal.slice(tokenPrincipalPrefix.length), password) },
      201,
    );
  },

  async revokeToken({ params: { name = "" }, query }, caller, context) {
    await context.store.change((state) => {
      const found = tokensFor(state, caller).filter((one) => one.name === name && one.team === (query.get("team") ?? one.team));
      if (found.length > 1)
        return refuse(
          "conflict",
          `Several teams have a token named ${name}. Name one with --team: ${found.map(({ team }) => team).join(", ")}`,
        );
      return found[0]?.principal
        ? removeUser(state, found[0].principal)
        : refuse("notFound", `You have no token named ${oneLine(name, 100)}. \`mesolite token list\` shows yours`);
    });
    await awaitReload(context);
    return { status: 204 };
  },
} satisfies Routes<MasterContext & { readonly audit: AuditLog }>;

/** A token sees only itself. */
function tokensFor(state: ClusterState, caller: Caller): NamedToken[] {
  const { principal } = caller;
  return namedTokens(state).filter((token) =>
    isTokenName(principal) ? principal === token.principal : mayActForTeam(caller, token.team),
  );
}
