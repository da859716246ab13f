import type { AppPlan, GroupPlan, Plan, VolumeChange } from "@mesolite/api";
import { machineName, withMachineNames } from "@mesolite/client";
import { joined } from "../explain/layout.ts";
import { volumeText } from "../volumes/volume.ts";
import { dataLines } from "./data-lines.ts";
import { readableDifferences, summarized } from "./readable-differences.ts";
import { keptVariableLines, secretLines, secretReasons } from "./secret-lines.ts";

/** Formats the result of a dry run. With `isBrief`, it omits the placement and the steps, which the deployment is about to show. */
export function planReport(plan: Plan, { isBrief = false } = {}): string {
  const { apps, groups = [], secrets = [], steps, deployments, excluded = [] } = plan;
  if (apps.length + groups.length + secrets.length === 0) return "Nothing would change.\n";
  const lines = [
    ...secrets.map(secretLines),
    ...keptVariableLines(plan).map((line) => [line]),
    ...(plan.data ? [dataLines(plan.data)] : []),
    ...groups.map(groupLines),
    ...apps.map((app) => appLines(app, secretReasons(secrets, app.id), isBrief)),
    ...policyLines(apps).map((line) => [line]),
  ].flatMap((one) => (isBrief ? one : [...one, ""]));
  if (steps.length > 1 && apps.length > 1 && !isBrief)
    lines.push("Steps, in order", ...steps.map((step, i) => `  ${i + 1}. ${stepText(step)}`), "");
  if (apps.some(({ waiting = 0 }) => waiting > 0) && excluded.length > 0)
    lines.push("Agents that are not offered", ...excluded.map(({ agents, text }) => `  - ${agents}: ${text}`), "");
  if (deployments.length > 0 && !plan.stuckServices)
    lines.push("Another deployment is changing these apps. To cancel it, use apply --force.");
  return joined(lines);
}

/** Describes what was deployed from elsewhere, and is not in these files. */
export function originReport({ orphans = [] }: Plan): string {
  return orphans.map((id) => `${id} is from another Compose file, and stays. To remove it, use --remove-orphans\n`).join("");
}

function policyWarnings({ warningDetails = [] }: AppPlan): string[] {
  return warningDetails.flatMap(({ code, text }) => (code === "setuidWithheld" || code === "capabilitiesWithheld" ? text : []));
}

/** The services of a project usually have the same warning, so it is printed once. */
function policyLines(apps: readonly AppPlan[]): string[] {
  return [...new Set(apps.flatMap(policyWarnings))].map((text) => {
    const ids = apps.filter((app) => policyWarnings(app).includes(text)).map(({ id }) => id);
    return `In ${ids.slice(0, maxPlaces).join(", ")}${ids.length > maxPlaces ? " and others" : ""}, ${text}`;
  });
}

const groupTexts = { create: "a new group", update: "a changed group", remove: "the group is removed" } as const;

function groupLines({ id, change, differences }: GroupPlan): string[] {
  return [`${id}: ${groupTexts[change]}`, ...differenceLines(differences)];
}

function differenceLines(differences: AppPlan["differences"], isBrief = false): string[] {
  const readable = readableDifferences(differences);
  return (isBrief ? summarized(readable) : readable).map((one) =>
    typeof one === "string"
      ? `  ${one}`
      : `  ${one.path.slice(1)}: ${valueText(one.path, one.before)} -> ${valueText(one.path, one.after)}`,
  );
}

function appLines(app: AppPlan, secrets: readonly string[], isBrief: boolean): string[] {
  const { id, differences, placement = [], waiting = 0, causes = [], agents = [], help = [] } = app;
  const places = placement.map(({ host, instances }) => machineName(host) + (instances === 1 ? "" : ` (${instances})`));
  const hasNamedThem = causes.some(({ kind }) => kind === "agentsWithoutInstance");
  return [
    `${id}: ${whatHappens(app)}`,
    ...differenceLines(differences, isBrief),
    ...(app.change === "update" ? secrets.map((text) => `  ${text}`) : []),
    ...downtimeLines(app),
    ...canaryLines(app),
    ...(app.copies ?? []).map(
      ({ appId, containerPath, to }) =>
        `  copies the volume "${containerPath}" of ${appId} to ${to}; the service stops for the last changes`,
    ),
    ...(app.isIsolatedLater ? ["  restarts once more in a second step, which isolates it"] : []),
    ...volumeLines(app.volumes ?? []),
    ...(app.addedVolumes ?? []).map((path) => `  creates the volume ${JSON.stringify(path)}`),
    ...(app.warnings ?? []).filter((text) => !policyWarnings(app).includes(text)).map((warning) => `  warning: ${warning}`),
    ...(places.length > 0 && !isBrief ? [`  fits, for example on ${shortened(places).join(", ")}`] : []),
    ...(app.preempts ?? []).map(({ text }) => `  ${withMachineNames(text)}`),
    ...(app.outage && !app.outage.secrets ? [`  STOPS ${count(app.outage.instances)} without a replacement`] : []),
    ...(waiting > 0 ? [`  ${count(waiting)} would wait`] : []),
    ...causes.map(({ text }) => `  - ${withMachineNames(text)}`),
    ...(hasNamedThem ? [] : agents)
      .slice(0, maxShown)
      .map(({ host, mismatches }) => `    ${machineName(host)}: ${mismatches.map(({ text }) => text).join("; ")}`),
    ...(help.length > 0 ? ["  Suggestions", ...help.map(({ text }) => `  - ${withMachineNames(text)}`)] : []),
    ...sharingHint(app),
  ];
}

/** A dry run does not know who holds the missing resources. `explain` does, once the instances are waiting. */
function sharingHint({ id, help = [] }: AppPlan): string[] {
  if (!help.some(({ code }) => code === "freeResources" || code === "scaleDown")) return [];
  return [`  While instances wait, "mesolite explain ${id}" shows whether a quota guarantee or preemption would make room.`];
}

function canaryLines({ id, canary }: AppPlan): string[] {
  if (!canary) return [];
  const { instances, pauseSeconds, weight } = canary;
  const share = weight === undefined ? "" : `, with ${weight} % of the traffic`;
  const until = pauseSeconds === undefined ? `until "mesolite promote ${id}"` : `for ${pauseSeconds} s`;
  return [
    `  ${instances} ${instances === 1 ? "canary starts" : "canaries start"} first${share}; the deployment then pauses ${until}`,
  ];
}

const volumeTexts: Readonly<Record<VolumeChange["action"], (volume: string, change: VolumeChange) => string>> = {
  delete: (volume) => `DELETES ${volume} and its data`,
  retain: (volume) => `retains ${volume}: the data is kept, but the volume has no owner`,
  reuse: (volume) => `reuses the data of retained ${volume}`,
  skip: (volume) => `does not use retained ${volume}, because the definition has a different role or path`,
  resize: (volume, { newSizeMiB }) =>
    newSizeMiB === undefined
      ? `removes the size limit of ${volume}`
      : `resizes ${volume} to ${newSizeMiB} MiB and keeps its data`,
};

function volumeLines(volumes: readonly VolumeChange[]): string[] {
  return volumes.map((volume) => `  ${volumeTexts[volume.action](volumeText(volume), volume)}`);
}

/** The maximum number of non-fitting agents to show. The closest matches are shown. */
const maxShown = 3;
const maxPlaces = 20;

function shortened(places: readonly string[]): readonly string[] {
  return places.length <= maxPlaces ? places : [...places.slice(0, maxPlaces), `${places.length - maxPlaces} more agents`];
}

function downtimeLines({ stopsFirst, start, stop, keep, outage }: AppPlan): string[] {
  if (!stopsFirst || outage || stop !== 1 || keep > 0 || start === 0) return [];
  return ["  DOWNTIME: its only instance stops first. If two versions can run together, see upgradeStrategy in the manual"];
}

function whatHappens({ change, restarts, start, stop, keep, isJob, runsOnce, schedule }: AppPlan): string {
  if (isJob) return change === "create" ? "a new job" : "a changed job; active runs are not affected";
  if (change === "remove") return `removed, with ${count(stop)}`;
  if (schedule !== undefined) return `a scheduled job (${schedule})${stop > 0 ? `, ${count(stop)} to stop` : ""}`;
  if (runsOnce !== undefined) return runsOnce ? "runs once, before the apps that depend on it" : "does not run";
  if (restarts && stop === 0) return `${count(start)} to start`;
  if (restarts && start > 0) return `${count(stop)} replaced by ${start} new${keep > 0 ? `, ${keep} unchanged` : ""}`;
  const parts = [
    ...(start > 0 ? [`${count(start)} to start`] : []),
    ...(stop > 0 ? [`${count(stop)} to stop`] : []),
    ...(keep > 0 ? [`${keep} unchanged`] : []),
  ];
  return `${change === "create" ? "new, " : ""}${parts.join(", ") || "no instances"}`;
}

function count(instances: number): string {
  return `${instances} ${instances === 1 ? "instance" : "instances"}`;
}

/** The access rules of a route are often at its end, so routes get more room. */
function valueText(path: string, value: unknown): string {
  if (value === undefined) return "(not set)";
  const text = JSON.stringify(value);
  const limit = path.startsWith("/expose") ? 500 : 100;
  return text.length > limit ? `${text.slice(0, limit - 1)}…` : text;
}

const verbs: Readonly<Record<string, string>> = {
  StartApplication: "create",
  StopApplication: "remove",
  ScaleApplication: "scale",
  RestartApplication: "restart",
  StartPod: "create",
  StopPod: "remove",
  ScalePod: "scale",
  RestartPod: "restart",
};

function stepText({ actions }: Plan["steps"][number]): string {
  const texts = actions.map(({ action, app, pod }) => `${verbs[action] ?? action} ${app ?? pod}`);
  return texts.length > maxPlaces
    ? `${texts.slice(0, maxPlaces).join(", ")} and ${texts.length - maxPlaces} more`
    : texts.join(", ");
}
