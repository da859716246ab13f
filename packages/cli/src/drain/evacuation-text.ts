import type { EvacuatedApp, EvacuatedVolume, Evacuation, Explanation, VolumeOperation } from "@mesolite/api";
import { machineName, withMachineNames } from "@mesolite/client";
import { cleanText } from "../terminal/print.ts";

/** The maximum number of apps in a progress report. The plan lists all apps. */
const maxReported = 10;

const methodTexts: Readonly<Record<EvacuatedApp["method"], string>> = {
  persistentVolume: "cannot move because of persistent volumes; stays down until the agent is reactivated",
  noOtherAgent: "cannot move because no other agent could run it; stays down until one can",
  stopFirst: "stops before its replacement starts, because the two must not run at the same time",
  replace: "moves; the replacement starts first",
  job: "job run; is stopped if it does not finish within --job-timeout",
  everyAgent: "runs on every agent; stops last",
};

const stepTexts: Partial<Record<VolumeOperation["step"], string>> = {
  reserving: "reserving space",
  stopping: "stopping its apps",
  starting: "starting its apps",
  finishing: "copying the last changes",
};

/** Describes the effect of a machine's removal on the apps with volumes there. */
export const lostDataAdvice: string =
  'Their apps stay down until you run "mesolite volumes restore APP", or start them empty with "mesolite volumes delete ID". Only an app with RELAUNCH_AFTER_TIMEOUT starts empty by itself.';

function count(n: number, noun: string): string {
  return `${n} ${noun}${n === 1 ? "" : "s"}`;
}

function label({ appId, instances }: EvacuatedApp): string {
  return `${cleanText(appId)} (${instances === 0 ? "stopped" : count(instances, "instance")})`;
}

function volumeLabel({ id, owner, containerPath }: EvacuatedVolume): string {
  return cleanText(`${owner} (volume ${[containerPath, id.slice(0, 8)].filter(Boolean).join(", ")})`);
}

interface PlanOptions {
  readonly gone: boolean;
  readonly force: boolean;
}

function appText({ method, hostPaths = [] }: EvacuatedApp, { options }: Evacuation, { gone, force }: PlanOptions): string {
  const paths = cleanText(hostPaths.join(", "));
  if (method === "noOtherAgent" && paths !== "" && !options?.leaveData)
    return `cannot move because of its data in ${paths}; stays down ${gone ? "after the machine is removed" : "until the agent is reactivated"}`;
  const left = paths === "" ? "" : `; its data in ${paths} stays on this machine`;
  if (method === "persistentVolume" && options?.moveVolumes) return `moves with its volumes, and restarts${left}`;
  if (method === "persistentVolume" && gone) return `loses its persistent volumes${left}`;
  return (
    (force && (method === "replace" || method === "job") ? "stops immediately because of --force" : methodTexts[method]) + left
  );
}

/** Lists what will happen to each app, starting with those that cannot move, and to each volume. */
export function planLines(host: string, plan: Evacuation, how: PlanOptions): string[] {
  const { apps, volumes = [] } = plan;
  const sorted = Object.keys(methodTexts).flatMap((method) => apps.filter((app) => app.method === method));
  const stays = how.gone ? "is lost to the cluster; its files stay on the machine's disk" : "stays";
  const fate = ({ status }: EvacuatedVolume): string =>
    status === "stays" ? stays : status === "retained" ? `has no owner, and ${stays}` : "moves";
  return [
    apps.length === 0 ? `Marathon has no instances on ${host}` : `Marathon's instances on ${host}:`,
    ...sorted.map((app) => `  ${label(app)}: ${appText(app, plan, how)}`),
    ...(volumes.length === 0 ? [] : [`Marathon's volumes on ${host}:`]),
    ...volumes.map((volume) => `  ${volumeLabel(volume)}: ${volume.status === "failed" ? "cannot move" : fate(volume)}`),
    ...(how.gone && volumes.some(({ status }) => status === "stays") ? [lostDataAdvice] : []),
  ];
}

/** Whether removing the machine would leave data behind that the operator has not agreed to leave. */
export function abandonsData({ apps, volumes = [], options }: Evacuation): boolean {
  const hasData = ({ method, hostPaths = [] }: EvacuatedApp): boolean =>
    method === "persistentVolume"
      ? !options?.moveVolumes
      : method === "noOtherAgent" && hostPaths.length > 0 && !options?.leaveData;
  return apps.some(hasData) || volumes.some(({ status }) => status === "stays" || status === "retained");
}

/** Describes the move of a volume, or why it has failed. */
export function volumeLine(volume: EvacuatedVolume): string {
  const { operation: move, message = "" } = volume;
  const progress = move && [`moving${move.to ? ` to ${move.to}` : ""}`, move.message ?? stepTexts[move.step] ?? move.step];
  return `${volumeLabel(volume)}: ${cleanText(withMachineNames(progress?.join("; ") ?? message))}`;
}

export function remainingText({ remaining, volumes = [] }: Evacuation): string {
  const moving = volumes.filter(({ status }) => status !== "stays" && status !== "retained").length;
  return count(remaining - moving, "instance") + (moving > 0 ? ` and ${count(moving, "volume")}` : "");
}

export function statusLine(host: string, evacuation: Evacuation): string {
  const { doneBytes = 0, totalBytes = 0, target } = evacuation.volumes?.find(({ operation }) => operation)?.operation ?? {};
  const copied = `; ${target}: ${Math.round(doneBytes / 2 ** 20)} of ${Math.round(totalBytes / 2 ** 20)} MiB`;
  return `Evacuating ${host}: ${remainingText(evacuation)} left${totalBytes > 0 ? copied : ""}`;
}

/** Returns the apps that the evacuation is currently waiting for. */
export function reportedApps({ apps }: Evacuation): EvacuatedApp[] {
  return apps.filter(({ status }) => status !== "waitsForOthers" && status !== "kept").slice(0, maxReported);
}

/** @param explanation says why a replacement does not fit */
export function progressLines(app: EvacuatedApp, explanation: Explanation | undefined): string[] {
  const misfits = (explanation?.agents ?? []).slice(0, 3).map(({ host, mismatches }) => {
    return `${machineName(host)}: ${mismatches.map(({ text, reason }) => text ?? reason).join("; ")}`;
  });
  const isBlocked = app.status.startsWith("waitsFor") && app.status !== "waitsForJob";
  const advice = isBlocked ? [`see "mesolite explain ${app.appId}"; --force stops it anyway`] : [];
  return [`${label(app)}: ${cleanText(app.text)}`, ...[...misfits, ...advice].map((line) => `  ${cleanText(line)}`)];
}
