/** The changes to the cluster's teams. */
import { type TeamChange, teamChangeSchema, teamPolicySchema, type TeamRequest } from "@mesolite/api";
import { ok, oneLine, type Result } from "@mesolite/base";
import { policyProblem } from "@mesolite/http-api";
import { storedUser, userOf } from "./accounts.ts";
import { type ClusterState, shareFields, type TeamRecord } from "./cluster-state.ts";
import { groupProblem, quoted, unixUsersProblem } from "./names.ts";
import { withoutChannels } from "./notifications/channels.ts";
import { type Refusal, refuse } from "./refusal.ts";
import {
  appPoliciesOf,
  defaultUnixUser,
  emptyTeam,
  newTeamPolicy,
  teamNameOf,
  teamNamesOf,
  teamsOf,
  unixUsersBelow,
} from "./team-groups.ts";

/** Every daemon parses all policies in one step after each change. These limits keep that step short. */
const maxPolicies = 500;
const maxPolicyBytes = 300_000;
const maxResources = 16;
/** The master rejects a larger quota. */
const maxAmount = 1e12;

const misspelledResources = new Map(Object.entries({ cpu: "cpus", gpu: "gpus", memory: "mem", ram: "mem" }));

/** A quota or weight that the request leaves out stays as the master has it for the role. */
export function addTeam(state: ClusterState, { name, ...change }: TeamRequest): Result<ClusterState, Refusal> {
  if (name.includes("/") || groupProblem(`/${name}`) !== undefined)
    return refuse(
      "invalidField",
      `${quoted(name)} is not a valid team name. Use up to 99 lowercase letters, digits, hyphens and dots, as in data`,
    );
  if (findTeam(state, name).ok)
    return refuse("alreadyExists", `The team ${name} already exists. Change it with \`mesolite team set ${name}\``);
  const team = { ...emptyTeam(name, newTeamPolicy), runAs: [defaultUnixUser] };
  return changeTeam({ ...state, teams: [...teamsOf(state), team] }, name, change);
}

export function changeTeam(state: ClusterState, name: string, change: TeamChange): Result<ClusterState, Refusal> {
  const found = findTeam(state, name);
  if (!found.ok) return found;
  const team = changed(found.value, change, state);
  const problem = changeProblem(change) ?? quotaProblem(team) ?? teamPolicyProblem(team);
  if (problem !== undefined) return refuse("invalidField", problem);
  const teams = teamsOf(state).map((one) => (one.name === name ? team : one));
  // The API shows the Unix users of each account, and `addUser` compares them.
  const users = state.users.map((record) => {
    const user = userOf(record);
    if (!change.runAs || !teamNamesOf(user).includes(name)) return record;
    return { ...record, ...storedUser({ ...user, runAs: unixUsersBelow(teams, user.groups) }) };
  });
  return withTeams({ ...state, users }, teams);
}

/** The caller must check that nothing runs under the team's policy. */
export function removeTeam(state: ClusterState, name: string): Result<ClusterState, Refusal> {
  const found = findTeam(state, name);
  if (!found.ok) return found;
  const members = oneLine(membersByTeam(state).get(name)?.join(", ") ?? "", 300);
  if (members !== "")
    return refuse("conflict", `The team ${name} still has members: ${members}. Remove them with \`mesolite user remove\` first`);
  return ok({
    ...withoutChannels(state, ({ team }) => team === name),
    teams: teamsOf(state).filter((team) => team.name !== name),
  });
}

/** Once any team has a limit, only `addTeam` creates teams, so that a mistyped group cannot escape the limits. */
export function checkTeamsOf(state: ClusterState, groups: readonly string[]): Result<ClusterState, Refusal> {
  const teams = teamsOf(state);
  const missing = groups.map(teamNameOf).find((name) => !teams.some((team) => team.name === name));
  if (missing === undefined || teams.every(({ limit }) => Object.keys(limit).length === 0)) return ok(state);
  return refuse(
    "invalidField",
    `The team ${missing} does not exist, and would have no limits. Check the spelling with \`mesolite team list\`, or add the team first with \`mesolite team add ${missing}\``,
  );
}

/** Sends every team's quota and weight to the master again, after ZooKeeper has lost the master's newest data. */
export function resendShares(state: ClusterState): Result<ClusterState, Refusal> {
  return ok(state.teams?.length ? { ...state, teams: state.teams.map((team) => ({ ...team, pending: shareFields })) } : state);
}

export function membersByTeam({ users }: ClusterState): ReadonlyMap<string, readonly string[]> {
  const members = new Map<string, string[]>();
  for (const user of users)
    for (const team of teamNamesOf(userOf(user))) members.set(team, [...(members.get(team) ?? []), user.name]);
  return members;
}

export function withTeams(state: ClusterState, teams: readonly TeamRecord[]): Result<ClusterState, Refusal> {
  const policies = teams.flatMap(appPoliciesOf);
  if (policies.length > maxPolicies)
    return refuse("limitReached", `A cluster can have at most ${maxPolicies} teams and subgroups of teams. Remove a team first`);
  if (JSON.stringify(policies).length > maxPolicyBytes)
    return refuse("limitReached", `The policies of all teams would exceed ${maxPolicyBytes / 1_000} kB. Use patterns with %`);
  return ok({ ...state, teams });
}

function findTeam(state: ClusterState, name: string): Result<TeamRecord, Refusal> {
  const team = teamsOf(state).find((one) => one.name === name);
  return team ? ok(team) : refuse("notFound", `The team ${quoted(name)} does not exist. \`mesolite team list\` shows all teams`);
}

function changed(team: TeamRecord, change: TeamChange, { users }: ClusterState): TeamRecord {
  const { guarantee = team.guarantee, limit = team.limit, weight = team.weight, preemptible = team.preemptible } = change;
  const policy = Object.entries({ ...team.policy, ...change.policy }).filter(([, value]) => value !== null && value !== false);
  // New Unix users of the team also apply to the subgroups that have lost their deployers.
  const subgroups = Object.entries(team.subgroups).filter(
    ([group]) => !change.runAs || users.some(({ groups }) => groups.includes(group)),
  );
  return {
    ...team,
    guarantee,
    limit,
    ...(limit["disk"] !== team.limit["disk"] && { enforcesDiskLimit: true }),
    ...(change.enforcesDiskLimit !== undefined && { enforcesDiskLimit: change.enforcesDiskLimit }),
    weight,
    preemptible,
    runAs: [...new Set(change.runAs ?? team.runAs)],
    subgroups: Object.fromEntries(subgroups),
    policy: Object.fromEntries(policy),
    pending: shareFields.filter((field) => change[field] !== undefined || team.pending?.includes(field)),
  };
}

function changeProblem(change: TeamChange): string | undefined {
  const { guarantee = {}, limit = {}, weight = 1, runAs, policy = {} } = change;
  if (!(weight >= 0.001 && weight <= 1e6)) return `The weight must be from 0.001 to 1000000, but is ${weight}`;
  if (runAs?.length === 0) return `A team needs at least one Unix user, such as ${defaultUnixUser}`;
  return (
    unknownFieldProblem(change, teamChangeSchema.fields) ??
    unknownFieldProblem(policy, teamPolicySchema.fields) ??
    unixUsersProblem(runAs ?? []) ??
    amountsProblem(guarantee) ??
    amountsProblem(limit)
  );
}

/** A misspelled restriction must not be ignored. */
function unknownFieldProblem(value: object, fields: object): string | undefined {
  const unknown = Object.keys(value).find((name) => !Object.hasOwn(fields, name));
  return unknown === undefined ? undefined : `${quoted(unknown)} is not a setting. Use ${Object.keys(fields).join(", ")}`;
}

function amountsProblem(amounts: TeamRecord["limit"]): string | undefined {
  if (Object.keys(amounts).length > maxResources) return `A quota can name at most ${maxResources} resources`;
  for (const [name, amount] of Object.entries(amounts)) {
    const meant = misspelledResources.get(name.toLowerCase());
    if (meant !== undefined || name === "ports" || name in Object.prototype || !/^[a-z][\w./-]{0,63}$/i.test(name))
      return `A quota cannot have the resource ${quoted(name)}. Use ${meant ?? "cpus, mem, disk, gpus or a custom scalar resource"}`;
    if (amount > maxAmount) return `The amount of ${name} must be at most ${maxAmount}`;
  }
  return undefined;
}

function quotaProblem({ guarantee, limit }: TeamRecord): string | undefined {
  const [name, amount] = Object.entries(guarantee).find(([resource, value]) => value > (limit[resource] ?? Infinity)) ?? [];
  return name === undefined ? undefined : `The guarantee ${name}=${amount} exceeds the limit ${name}=${limit[name]}`;
}

/** Uses the parser of the daemons, because they would reject the whole ACL file. */
function teamPolicyProblem(team: TeamRecord): string | undefined {
  const problem = policyProblem(appPoliciesOf(team).at(-1));
  return problem === undefined ? undefined : `The policy is invalid: ${problem}`;
}
