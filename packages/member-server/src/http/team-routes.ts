import { teamChangeSchema, teamRequestSchema, type TeamStatus } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { addTeam, changeTeam, removeTeam } from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError, orThrow } from "../cluster-error.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { releaseRole } from "../teams/release-role.ts";
import { masterTimeoutMs, syncTeams } from "../teams/role-shares.ts";
import { teamStatuses, withUncountedApps } from "../teams/team-status.ts";
import { awaitReload } from "./await-reload.ts";
import { readJsonBody, type Routes } from "./route.ts";

export const teamRoutes = {
  async listTeams(_request, { role, teams: own }, context) {
    const teams = await statusesOf(context);
    return jsonResponse({ teams: teams.filter(({ name }) => role === "admin" || role === "viewer" || own.includes(name)) });
  },
  async addTeam(request, caller, context) {
    const team = await readJsonBody(request, teamRequestSchema);
    context.audit.recordSubjects(request.raw, [team.name]);
    await context.store.change((state) => addTeam(state, team));
    context.log.info(`${caller.principal} added the team ${team.name}: ${oneLine(JSON.stringify(team), 2_000)}`);
    return jsonResponse(await applied(context, team.name), 201);
  },
  async changeTeam(request, caller, context) {
    const { name = "" } = request.params;
    const change = await readJsonBody(request, teamChangeSchema);
    // The guarantee is checked against the limit, and either may have just been changed at the master.
    if (change.guarantee ?? change.limit) await syncTeams(context).catch(() => {});
    await context.store.change((state) => changeTeam(state, name, change));
    context.log.info(`${caller.principal} changed the team ${name}: ${oneLine(JSON.stringify(change), 2_000)}`);
    return jsonResponse(await applied(context, name));
  },
  async removeTeam({ params: { name = "" } }, caller, context) {
    orThrow(removeTeam(await context.store.read(), name));
    // In this order, a failure leaves no guarantee behind that no team lists.
    await releaseRole(context, name);
    await context.store.change((state) => removeTeam(state, name));
    context.log.info(`${caller.principal} removed the team ${name}`);
    await awaitReload(context);
    return { status: 204 };
  },
} satisfies Routes<MasterContext & { readonly audit: AuditLog }>;

async function statusesOf(context: MasterContext): Promise<readonly TeamStatus[]> {
  const teams = await teamStatuses(context.store.current, context.master(masterTimeoutMs));
  return withUncountedApps(teams, context.marathon(masterTimeoutMs));
}

/** The change is already stored, so a failure here is a warning, and the background loop finishes the work. */
async function applied(context: MasterContext, name: string): Promise<TeamStatus> {
  const rejection = (await syncTeams(context).catch(() => undefined))?.get(name);
  await awaitReload(context);
  const team = (await statusesOf(context)).find((one) => one.name === name);
  if (!team) throw new ClusterError("notFound", `Another request has removed the team ${name}`);
  return rejection === undefined ? team : { ...team, warnings: [...team.warnings, rejection] };
}
