/**
 * Assigns frameworks to teams. A framework belongs to a team if its principal may not register in the role `*`, and a policy
 * names its role. The team is recorded in a label, from which agents and later masters read it.
 */
import { err, ok, parseRunPrincipal, type Result, teamLabel } from "@mesolite/base";
import { type Acls, allowsUser, type AppPolicy, isWithinPath, policyOfRole, teamOf, Viewer } from "@mesolite/http-api";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import { capabilitiesOf, rolesOf } from "../state/framework-info.ts";

type Settings = Pick<scheduler.Call_Subscribe, "framework_info" | "suppressed_roles" | "offer_constraints">;

/**
 * Gives a team's framework its label, its role instead of `*`, and a user that the policy allows. The caller must still authorize
 * the roles.
 * @param known the framework's current info, if it resubscribes or updates itself
 */
export function assignTeam<T extends Settings>(acls: Acls | undefined, settings: T, known?: FrameworkInfo): Result<T> {
  const info = settings.framework_info;
  const labels = info.labels?.labels?.filter(({ key }) => key !== teamLabel) ?? [];
  const current = teamOf(known);
  const found = current !== undefined && policyOfRole(acls, current) ? ok(current) : chooseTeam(acls, info);
  if (!found.ok) return found;
  const team = found.value;
  const policy = team === undefined ? undefined : policyOfRole(acls, team)?.policy;
  if (team === undefined || !policy)
    return ok(teamOf(info) === undefined ? settings : { ...settings, framework_info: { ...info, labels: { labels } } });
  const own = (role: string): string => (role === "*" ? team : role);
  const foreign = rolesOf(info).find((role) => !isWithinPath(own(role), team));
  if (foreign !== undefined)
    return err(
      `A framework of the team ${team} cannot use the role '${foreign}'. Use '${team}' or a sub-role such as '${team}/batch', or set no role`,
    );
  if (/(^|\.)marathon\.*$/.test(info.name.toLowerCase().replace(/[^a-z0-9.]/g, "")))
    return err(`A team's framework cannot be named '${info.name}', because DNS names and clients would mistake it for Marathon`);
  const byOwnRole = <V>(values: Readonly<Record<string, V>> | undefined): Record<string, V> | undefined =>
    values && Object.fromEntries(Object.entries(values).map(([role, value]) => [own(role), value]));
  const { suppressed_roles, offer_constraints } = settings;
  return ok({
    ...settings,
    framework_info: {
      ...info,
      ...(capabilitiesOf(info).has("MULTI_ROLE")
        ? { roles: info.roles?.length ? [...new Set(info.roles.map(own))] : [team] }
        : { role: own(info.role ?? "*") }),
      user: known?.user ?? teamUser(policy, info.user),
      labels: { labels: [...labels, { key: teamLabel, value: team }] },
      offer_filters: byOwnRole(info.offer_filters),
    },
    suppressed_roles: suppressed_roles?.map(own),
    offer_constraints: offer_constraints && { role_constraints: byOwnRole(offer_constraints.role_constraints) },
  });
}

/** Returns undefined for a framework outside the teams. */
function chooseTeam(acls: Acls | undefined, info: FrameworkInfo): Result<string | undefined> {
  const viewer = new Viewer(acls, info.principal);
  const mayUse = (role: string): boolean => viewer.may("register_frameworks", role);
  const teams = [...new Set(acls?.appPolicies?.flatMap(({ role }) => role ?? []))];
  if (teams.length === 0 || mayUse("*")) return ok(undefined);
  const named = rolesOf(info).filter((role) => role !== "*");
  const allowed = named.filter(mayUse);
  if (allowed.length > 0) return ok(teams.find((team) => allowed.some((role) => isWithinPath(role, team))));
  const own = teams.filter(mayUse);
  return own.length > 1
    ? err(`Principal '${info.principal}' belongs to several teams. Set the framework's role to one of: ${own.join(", ")}`)
    : ok(own[0]);
}

/** Drivers fill in the login name on the scheduler's machine, so a user that is not allowed is replaced instead of rejected. */
export function teamUser(policy: AppPolicy, wanted: string): string {
  return allowsUser(policy, wanted) ? wanted : (policy.default_user ?? policy.users?.find((user) => user !== "%") ?? wanted);
}

/**
 * The ID of a team's framework ends with its principal. Frameworks are not in the registry, so a newly elected master could
 * otherwise not stop a team from subscribing with the ID of a framework that has not returned yet.
 */
export function frameworkIdSuffix(info: FrameworkInfo): string {
  if (teamOf(info) === undefined) return "";
  // The ID names a directory, for which the whole principal of a task is too long. Marathon's task IDs end with a UUID and a number.
  const run = parseRunPrincipal(info.principal);
  if (run) return `.run.${run.taskId.replace(/[^A-Za-z0-9]/g, "").slice(-16)}`;
  return `.${(info.principal ?? "").replace(/[^A-Za-z0-9-]/g, (character) => `_${character.charCodeAt(0).toString(16)}_`)}`;
}

/** Returns an error if a team's scheduler subscribes with an ID that was not issued to its principal. */
export function foreignIdProblem(info: FrameworkInfo, id: string, known: FrameworkInfo | undefined): string | undefined {
  if (teamOf(info) === undefined || (known ? known.principal === info.principal : id.endsWith(frameworkIdSuffix(info))))
    return undefined;
  return `The framework ID ${id} does not belong to principal '${info.principal}'. Subscribe without an ID to start a new framework`;
}
