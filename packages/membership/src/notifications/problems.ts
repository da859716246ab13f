/** Converts the cluster's warnings and Marathon's notices to problems. Symptoms of one problem share a key. */
import type { Channel, ClusterStatus, ClusterWarning, Explanation, NoticeList, Problem, Team } from "@mesolite/api";
import { formatBytes, oneLine, storageWarningShare, withoutCheckOutput } from "@mesolite/base";
import type { Notice } from "@mesolite/http-api";
import { teamNameOf } from "../team-groups.ts";

/** Incidents are part of the cluster state, whose size is limited. */
const maxTextLength = 400;

const warningRules: readonly {
  readonly topic: string;
  readonly codes: readonly string[];
  readonly title: (machine: string) => string;
}[] = [
  { topic: "missing", codes: ["machineMissing"], title: (name) => `The machine ${name} is missing` },
  { topic: "disk", codes: ["diskLow"], title: (name) => `A disk of ${name} is nearly full` },
  { topic: "disk", codes: ["diskFull"], title: (name) => `A disk of ${name} is full` },
  {
    topic: "machine",
    codes: [
      "diskFailing",
      "daemonFailing",
      "daemonUnresponsive",
      "agentLost",
      "dockerFailing",
      "zookeeperDamaged",
      "networkFailing",
    ],
    title: (name) => `The machine ${name} is failing`,
  },
  { topic: "part", codes: ["partFailing"], title: (name) => `A part of the machine ${name} is failing` },
  { topic: "expiry", codes: ["certificateExpiry"], title: (name) => `The certificate of ${name} expires soon` },
  { topic: "ca", codes: ["caExpiry"], title: () => "The cluster's CA certificate expires soon" },
  { topic: "backups", codes: ["backupFailed", "volumeBackups"], title: () => "Backups are failing" },
  { topic: "repository", codes: ["backupCheck"], title: () => "The backup repository has failed a check" },
  { topic: "rebuild", codes: ["rebuildUnconfirmed"], title: () => "The rebuild of the cluster is not confirmed" },
  { topic: "leader", codes: ["noLeader"], title: () => "The cluster has no leader" },
  { topic: "upgrade", codes: ["upgradeFailed"], title: () => "An upgrade has failed" },
];

export function clusterProblems({ warnings }: Pick<ClusterStatus, "warnings">, channels: readonly Channel[]): Problem[] {
  const ofChannels = channels.flatMap(({ name, team, failure }): Problem | [] => {
    const [title, fix] = [`Notifications to ${name} are failing`, `Run \`mesolite notify test ${name}\` to see the error`];
    return failure
      ? { key: `channel:${name}`, kind: "channelFailing", subject: name, team, title, fix, page: "/notifications" }
      : [];
  });
  return firstOfEachKey([...warnings.flatMap((warning) => problemOfWarning(warning) ?? []), ...ofChannels]);
}

function problemOfWarning({ code, machine, part, text }: ClusterWarning): Problem | undefined {
  const rule = warningRules.find(({ codes }) => codes.includes(code));
  if (!rule) return undefined;
  // Whichever master leads makes the backups.
  const subject = rule.topic === "backups" ? undefined : machine;
  // The text about a failing daemon quotes its log.
  const [cause = "", ...rest] =
    code === "daemonFailing" ? [`${part} is not running, or keeps restarting`] : text.split(/\. (?=[A-Z])/);
  return {
    key: `${rule.topic}:${subject ?? ""}`,
    kind: code,
    subject,
    title: rule.title(subject ?? ""),
    cause: shortText(cause),
    fix: shortText(rest.join(". ")) ?? "Run `mesolite cluster status`",
    page: "/cluster",
  };
}

const noticeRules: Readonly<Record<Notice["kind"], readonly [topic: string, title: (id: string, count: number) => string]>> = {
  dataLost: ["data", (id) => `A volume of ${id} is missing`],
  dataDiverged: ["copy", (id) => `An old copy of the data of ${id} was written after its replacement`],
  crashing: ["app", (id) => `${id} is crashing`],
  failed: ["app", (id) => `${id} has failed, and is not restarted`],
  unhealthy: ["app", (id) => `${id} is unhealthy`],
  volumeFull: ["volume", (id, percent) => `A volume of ${id} is ${percent}% full`],
  waiting: ["app", (id) => `Instances of ${id} cannot start`],
  jobFailed: ["job", (id) => `The job ${id} has failed`],
  releaseFailed: ["release", (id, number) => `${number > 0 ? `Release ${number}` : "A release"} of ${id} has failed`],
  backupFailed: ["backup", (id) => `The backup of ${id} has failed`],
  certificate: [
    "certificate",
    (id, days) => (days > 0 ? `A certificate of ${id} expires soon` : `A certificate of ${id} is missing or invalid`),
  ],
  dataOutsideVolumes: ["layer", (id) => `${id} keeps data outside its volumes`],
  promotion: ["promotion", (id) => `The canaries of ${id} wait for a promotion`],
  slowDeployment: ["app", (id) => `The deployment of ${id} does not finish`],
};

export function noticeProblems(notices: NoticeList["notices"]): Problem[] {
  const problems = notices.map(({ kind, id, count, untilMs, cause = "" }): Problem => {
    // A newer Marathon may have further kinds.
    const [topic, title] = noticeRules[kind as Notice["kind"]] ?? [kind, () => `${id} needs attention`];
    const places: Readonly<Record<string, readonly [string, string]>> = {
      job: ["/jobs/", "explain"],
      release: count > 0 ? ["/releases/", "versions"] : ["/apps/", "history"],
      copy: ["/volumes?app=", "volumes"],
      backup: ["/volumes?app=", "volumes backup"],
    };
    const [page, command] = places[topic] ?? ["/apps/", "explain"];
    return {
      key: `${topic}:${id}`,
      kind,
      subject: id,
      team: topic === "job" ? id.split(".")[0] : teamNameOf(id),
      title: title(id === "/" ? "the web UI" : id, count),
      cause: shortText(cause),
      fix: id === "/" ? "Check the setting proxy.web_host" : `Run \`mesolite ${command} ${id}\``,
      page: id === "/" ? "/settings" : page + encodeURIComponent(id),
      untilMs,
    };
  });
  return firstOfEachKey(problems);
}

/** A successful release is delivered like a past failure, but only to the channels that want it, and without a resolution. */
export function releaseNews(releases: NoticeList["releases"] = []): Problem[] {
  return releases.map(({ id, number, principal, commit, untilMs }) => ({
    key: `released:${id}#${number}`,
    kind: "releaseSucceeded",
    subject: id,
    team: teamNameOf(id),
    title: `Release ${number} of ${id}${principal ? ` by ${principal}` : ""} has succeeded${commit ? ` (${oneLine(commit.slice(0, 8), 8)})` : ""}`,
    page: `/releases/${encodeURIComponent(id)}`,
    untilMs,
  }));
}

export function isNews(problem: Pick<Problem, "key">): boolean {
  return topicOf(problem) === "released";
}

/** @param storedMiB the measured disk usage of the team */
export function storageProblem({ name, limit, enforcesDiskLimit }: Team, storedMiB: number): Problem | undefined {
  const limitMiB = limit["disk"] ?? Infinity;
  if (storedMiB === 0 || storedMiB < limitMiB * storageWarningShare) return undefined;
  const [stored, allowed] = [storedMiB, limitMiB].map((mib) => formatBytes(Math.ceil(mib) * 2 ** 20));
  return {
    key: `storage:${name}`,
    kind: "teamStorage",
    subject: name,
    team: name,
    title: `The team ${name} stores ${stored} of its limit of ${allowed}`,
    cause: enforcesDiskLimit
      ? "Above the limit, its tasks that add data are stopped"
      : `The limit only warns, until an administrator runs \`mesolite team set ${name} --limit disk=${allowed}\``,
    fix: "Delete data or unused volumes, which `mesolite volumes` lists, or ask for a higher limit",
    page: "/teams",
  };
}

export function topicOf({ key }: Pick<Problem, "key">): string {
  return key.slice(0, key.indexOf(":"));
}

/** Whether Marathon is the source of a problem. */
export function isNotice(problem: Problem): boolean {
  return problem.team !== undefined && topicOf(problem) !== "channel";
}

/** The cause that a kind is about, if `explain` may list others before it. */
const causeKinds: Readonly<Record<string, string>> = {
  crashing: "tasksFail",
  jobFailed: "tasksFail",
  volumeFull: "volumeNearlyFull",
  dataOutsideVolumes: "dataOutsideVolumes",
};

/** The texts of an explanation have no log lines, which are in separate fields. */
export function withExplanation(problem: Problem, { causes, help = [] }: Pick<Explanation, "causes" | "help">): Problem {
  const cause =
    causes.find(({ kind }) => kind === causeKinds[problem.kind]) ?? causes.find(({ kind }) => kind !== "nothingToLaunch");
  const advice = shortText(help.find(({ kind }) => kind !== "wait")?.text ?? "");
  return { ...problem, cause: shortText(cause?.text ?? ""), fix: [advice, problem.fix].filter(Boolean).join(". ") };
}

/** A URL of a failed download or backup may have credentials, and a stored failure may quote the output of a health check. */
function shortText(text: string): string | undefined {
  const line = withoutCheckOutput(oneLine(text, 10 * maxTextLength));
  const safe = line.replace(/(?<=:\/\/)[^\s/]*@/g, "").replace(/(:\/\/[^\s?]*)\?\S*/g, "$1");
  return oneLine(safe, maxTextLength) || undefined;
}

function firstOfEachKey(problems: readonly Problem[]): Problem[] {
  const seen = new Set<string>();
  return problems.filter(({ key }) => !seen.has(key) && seen.add(key));
}
