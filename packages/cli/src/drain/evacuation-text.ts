import type { EvacuatedApp, Evacuation, Explanation } from "@mesolite/api";
import { cleanText } from "../terminal/print.ts";

/** The maximum number of apps in a progress report. The plan lists all apps. */
const maxReported = 10;

const methodTexts: Readonly<Record<EvacuatedApp["method"], string>> = {
  persistentVolume: "cannot move because of persistent volumes; stays down until the agent is reactivated",
  noOtherAgent: "cannot move because no other agent could run it; stays down until one can",
  stopFirst: "stops before its replacement starts, which needs its instance number or external volume",
  replace: "moves; the replacement starts first",
  job: "job run; is stopped if it does not finish within --job-timeout",
  everyAgent: "runs on every agent; stops last",
};

function label({ appId, instances }: EvacuatedApp): string {
  return `${cleanText(appId)} (${instances} ${instances === 1 ? "instance" : "instances"})`;
}

/** Lists what will happen to each app, starting with those that cannot move. */
export function planLines({ apps }: Evacuation, { gone, force }: { readonly gone: boolean; readonly force: boolean }): string[] {
  const textOf = ({ method }: EvacuatedApp): string => {
    if (method === "persistentVolume" && gone) return "loses its persistent volumes, and starts elsewhere with empty ones";
    if (force && (method === "replace" || method === "job")) return "stops immediately because of --force";
    return methodTexts[method];
  };
  return Object.keys(methodTexts).flatMap((method) =>
    apps.filter((app) => app.method === method).map((app) => `${label(app)}: ${textOf(app)}`),
  );
}

/** Returns the apps that the evacuation is currently waiting for. */
export function reportedApps({ apps }: Evacuation): EvacuatedApp[] {
  return apps.filter(({ status }) => status !== "waitsForOthers" && status !== "kept").slice(0, maxReported);
}

/** @param explanation says why a replacement does not fit */
export function progressLines(app: EvacuatedApp, explanation: Explanation | undefined): string[] {
  const misfits = (explanation?.agents ?? []).slice(0, 3).map(({ host, mismatches }) => {
    return `${host}: ${mismatches.map(({ text, reason }) => text ?? reason).join("; ")}`;
  });
  const isBlocked = app.status.startsWith("waitsFor") && app.status !== "waitsForJob";
  const advice = isBlocked ? [`see "mesolite explain ${app.appId}"; --force stops it anyway`] : [];
  return [`${label(app)}: ${cleanText(app.text)}`, ...[...misfits, ...advice].map((line) => `  ${cleanText(line)}`)];
}
