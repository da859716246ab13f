/**
 * Decides when a problem starts and ends, and which messages are due. Incidents are stored, so the next sender continues with them.
 * The times since which a change has been pending are not, because losing them only delays a message.
 */
import type { Problem } from "@mesolite/api";
import { teamNameOf } from "../team-groups.ts";
import type { ChannelRecord, Incident, NotificationState } from "./notification-state.ts";
import { isNews, isNotice, topicOf } from "./problems.ts";

/** How long a problem must last, by topic. A restart or an election is shorter, and a failure in the past needs no confirmation. */
const startDelaysMs: Readonly<Record<string, number>> = {
  job: 0,
  release: 0,
  released: 0,
  backup: 0,
  missing: 10_000,
  machine: 30_000,
  leader: 35_000,
  channel: 30_000,
};
const defaultStartDelayMs = 20_000;
/** A problem that returns within this time continues its incident. */
const endDelaysMs: Readonly<Record<string, number>> = { job: 0, release: 0, missing: 10_000, quorum: 10_000 };
const defaultEndDelayMs = 30_000;
/** After this time, a new leader has seen the crashes and measured the volumes again. */
const warmUpMs = 120_000;
/** A message that could not be delivered in this time is dropped. */
const maxDeliveryMs = 6 * 3_600_000;
/** These limit both a flood of messages and the size of the cluster state. */
const limits = { perTeam: 10, open: 60, stored: 120, apps: 100 };

export interface ProblemSurvey {
  readonly problems: readonly Problem[];
  /** How long Marathon has led. Undefined if it has not listed all its problems. */
  readonly marathonLeadsMs?: number | undefined;
  /** The apps that are not known to run. */
  readonly unsettled?: readonly string[] | undefined;
}

/** By key: since when a problem without an incident has been present, or that of an incident has been absent. */
export type PendingChanges = ReadonlyMap<string, number>;

export function advanceIncidents(
  { channels, incidents: before }: NotificationState,
  wasPending: PendingChanges,
  survey: ProblemSurvey,
  nowMs: number,
): { readonly incidents: readonly Incident[]; readonly pending: PendingChanges } {
  const open = new Map(before.filter(({ endedAtMs }) => endedAtMs === undefined).map((one) => [one.key, one]));
  const missing = [...open.values(), ...survey.problems].filter((one) => topicOf(one) === "missing");
  const wanted = survey.problems.filter((one) => channels.some((channel) => receives(channel, one)) || open.has(one.key));
  const isSymptom = symptomsOf(missing);
  const present = withinLimits(
    wanted.filter((one) => open.has(one.key) || !isSymptom(one)),
    open,
  );
  const pending = new Map<string, number>();
  const hasLasted = (key: string, delayMs: number): boolean => {
    const sinceMs = Math.min(wasPending.get(key) ?? nowMs, nowMs);
    if (nowMs - sinceMs < delayMs) pending.set(key, sinceMs);
    return !pending.has(key);
  };
  const incidents = before.flatMap((incident): Incident | [] => {
    if (incident.endedAtMs !== undefined) return channels.some((channel) => dueEvent(incident, channel, nowMs)) ? incident : [];
    const problem = present.get(incident.key);
    if (problem) return { ...incident, untilMs: problem.untilMs, apps: mergedApps(incident, problem) };
    // A past failure that is no longer listed was not fixed, so it gets no resolution.
    if (nowMs >= (incident.untilMs ?? Infinity) - defaultEndDelayMs) return [];
    const hasEnded =
      isObservable(incident, survey, missing) && hasLasted(incident.key, endDelaysMs[topicOf(incident)] ?? defaultEndDelayMs);
    return hasEnded ? { ...incident, endedAtMs: nowMs } : incident;
  });
  for (const [key, problem] of present)
    if (!open.has(key) && hasLasted(key, startDelaysMs[topicOf(problem)] ?? defaultStartDelayMs))
      incidents.push({ ...problem, apps: mergedApps(problem), startedAtMs: nowMs, announcedTo: [], resolvedTo: [] });
  let excess = incidents.length - limits.stored;
  return { incidents: incidents.filter(({ endedAtMs }) => endedAtMs === undefined || excess-- <= 0), pending };
}

/** The message about a missing machine covers the instances that it had, and its daemons until it has returned. */
function symptomsOf(missing: readonly Problem[]): (problem: Problem) => boolean {
  const keys = new Set(missing.flatMap(({ subject, apps = [] }) => [`machine:${subject}`, ...apps.map((id) => `app:${id}`)]));
  return ({ key, kind }) => keys.has(key) && kind !== "crashing" && kind !== "failed";
}

/** A problem has not ended just because its source is silent. */
function isObservable(incident: Incident, { marathonLeadsMs, unsettled }: ProblemSurvey, missing: readonly Problem[]): boolean {
  const topic = topicOf(incident);
  if (topic === "missing" || topic === "channel") return true;
  if (missing.some(({ subject = "", apps = [] }) => [subject, ...apps].includes(incident.subject ?? "/"))) return false;
  if (topic === "app" && unsettled?.includes(incident.subject ?? "")) return false;
  if (!isNotice(incident) && !["backups", "repository", "more"].includes(topic)) return true;
  return (marathonLeadsMs ?? -1) >= (topic === "job" || topic === "release" ? 0 : warmUpMs);
}

function mergedApps(...problems: readonly Problem[]): readonly string[] | undefined {
  const apps = [...new Set(problems.flatMap((one) => one.apps ?? []))];
  return apps.length === 0 ? undefined : apps.slice(0, limits.apps);
}

/** Replaces the problems beyond a limit with one summary. The problems of machines do not count toward the limit for all teams. */
function withinLimits(problems: readonly Problem[], open: ReadonlyMap<string, Problem>): ReadonlyMap<string, Problem> {
  const counted = [...open.values()].filter((one) => topicOf(one) !== "more" && !isNews(one));
  const kept = new Map(problems.filter(isNews).map((one) => [one.key, one]));
  for (const problem of problems.filter((one) => !isNews(one))) {
    const isTeamFull = counted.filter(({ team }) => team === problem.team).length >= limits.perTeam;
    const isFull = isTeamFull || (problem.team !== undefined && counted.length >= limits.open);
    const team = isTeamFull ? problem.team : undefined;
    const title = `${team === undefined ? "The cluster" : `/${team}`} has more problems than are reported one by one`;
    const more = {
      key: `more:${team ?? ""}`,
      kind: "moreProblems",
      team,
      title,
      fix: "Run `mesolite apps` and `mesolite cluster status`",
      page: "/",
    };
    const shown = open.has(problem.key) || !isFull ? problem : more;
    kept.set(shown.key, shown);
    if (!open.has(problem.key) && !isFull) counted.push(problem);
  }
  return kept;
}

function receives({ name, format, team, releases }: ChannelRecord, problem: Problem): boolean {
  if (format === "heartbeat" || problem.key === `channel:${name}` || (isNews(problem) && !releases)) return false;
  return team === undefined || team === problem.team || (problem.apps ?? []).some((id) => teamNameOf(id) === team);
}

export type IncidentEvent = "problem" | "resolved";

/** Returns the next message about an incident that a channel lacks. A new channel also learns of the problems that it finds. */
export function dueEvent(incident: Incident, channel: ChannelRecord, nowMs: number): IncidentEvent | undefined {
  const { startedAtMs, endedAtMs = Infinity, announcedTo, resolvedTo } = incident;
  const { id, createdAtMs, failure } = channel;
  if (!receives(channel, incident) || resolvedTo.includes(id) || nowMs > endedAtMs + maxDeliveryMs) return undefined;
  if (announcedTo.includes(id)) return endedAtMs === Infinity || isNews(incident) ? undefined : "resolved";
  const isGivenUp = failure !== undefined && nowMs > Math.max(startedAtMs, failure.sinceMs) + maxDeliveryMs;
  return createdAtMs > endedAtMs || isGivenUp ? undefined : "problem";
}

export function withDelivery(
  incidents: readonly Incident[],
  { key, startedAtMs }: Incident,
  channelId: string,
  event: IncidentEvent,
): Incident[] {
  const field = event === "problem" ? "announcedTo" : "resolvedTo";
  return incidents.map((one) =>
    one.key === key && one.startedAtMs === startedAtMs ? { ...one, [field]: [...new Set([...one[field], channelId])] } : one,
  );
}
