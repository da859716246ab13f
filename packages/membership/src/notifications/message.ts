/** The content of a notification, in the formats of the channels. */
import { spanText } from "@mesolite/base";
import { teamNameOf } from "../team-groups.ts";
import type { IncidentEvent } from "./incidents.ts";
import type { Incident } from "./notification-state.ts";
import { isNews } from "./problems.ts";

/** The body of a webhook. */
export interface Message extends Pick<Incident, "kind" | "subject" | "team" | "title" | "cause" | "fix" | "apps"> {
  readonly type: IncidentEvent | "release" | "test";
  /** The same in a problem's message and in its resolution. */
  readonly incident: string;
  readonly cluster: string;
  readonly link: string;
  readonly startedAt: string;
  readonly endedAt?: string | undefined;
}

export interface MessageOrigin {
  readonly cluster: string;
  /** The address of the web UI, without a path. */
  readonly url: string;
}

/** @param audience the team of the channel */
export function messageOf(
  type: Message["type"],
  incident: Incident,
  { cluster, url }: MessageOrigin,
  audience: string | undefined,
): Message {
  const { key, kind, subject, team, title, cause, fix, page, startedAtMs, endedAtMs = startedAtMs } = incident;
  const apps = incident.apps?.filter((id) => audience === undefined || teamNameOf(id) === audience);
  const common = {
    type: isNews(incident) ? ("release" as const) : type,
    incident: `${key}@${startedAtMs}`,
    cluster,
    kind,
    subject,
    team,
    title,
    apps,
    link: `${url}/ui/#${page}`,
    startedAt: new Date(startedAtMs).toISOString(),
  };
  return type === "resolved" ? { ...common, endedAt: new Date(endedAtMs).toISOString() } : { ...common, cause, fix };
}

export function messageSubject({ type, cluster, title }: Message): string {
  return `[${cluster}] ${type === "resolved" ? "Resolved: " : ""}${title}`;
}

export function messageLines({ cause, fix, apps, startedAt, endedAt }: Message): string[] {
  const duration = endedAt && spanText(Date.parse(endedAt) - Date.parse(startedAt));
  const rows = {
    Cause: cause,
    Fix: fix,
    Apps: apps?.join(", "),
    Since: startedAt.replace(/T(.{5}).*/, " $1 UTC"),
    Duration: duration,
  };
  return Object.entries(rows).flatMap(([label, text]) => (text ? `${label}: ${text}` : []));
}

/** The escapes keep a task's status message from adding links and mentions. */
export function slackText(message: Message): string {
  const escaped = (text: string): string => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return [`*<${message.link}|${escaped(messageSubject(message))}>*`, ...messageLines(message).map(escaped)].join("\n");
}
