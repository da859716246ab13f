import { setTimeout as sleep } from "node:timers/promises";
import type { Evacuation, Explanation } from "@mesolite/api";
import { CommandError } from "../report.ts";
import { cleanText, print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { progressLines, reportedApps, statusLine, volumeLine } from "./evacuation-text.ts";

interface Watch {
  readonly host: string;
  /** Returns the evacuation, or undefined if there is nothing more to wait for. */
  readonly read: () => Promise<Evacuation | undefined>;
  readonly explain?: (appId: string) => Promise<Explanation | undefined>;
  readonly timeoutMs: number | undefined;
  /** Called once. The wait continues unless this throws. */
  readonly onTimeout: (evacuation: Evacuation) => Promise<void>;
}

const pollIntervalMs = 500;

/** Prints the progress of an evacuation. @throws CommandError if it cannot finish without the operator */
export function watchEvacuation({ host, read, explain, timeoutMs = Infinity, onTimeout }: Watch): Promise<void> {
  let deadlineMs = performance.now() + timeoutMs;
  const printed = new Map<string, string>();
  const isNew = (key: string, state: string): boolean => {
    const previous = printed.get(key);
    printed.set(key, state);
    return previous !== state;
  };
  return withProgress(`Evacuating ${host}`, async (show) => {
    for (let evacuation = await read(); evacuation; evacuation = await read()) {
      show(statusLine(host, evacuation));
      for (const app of reportedApps(evacuation)) {
        if (!isNew(app.appId, `${app.status} ${app.instances}`)) continue;
        const explanation = app.status === "waitsForCapacity" ? await explain?.(app.appId) : undefined;
        for (const line of progressLines(app, explanation)) await print(`  ${line}\n`);
      }
      requireProgress(host, evacuation);
      for (const volume of evacuation.volumes ?? []) {
        const line = volumeLine(volume);
        if ((volume.operation ?? volume.message) && isNew(volume.id, line)) await print(`  ${line}\n`);
      }
      if (evacuation.remaining > 0 && performance.now() >= deadlineMs) {
        deadlineMs = Infinity;
        await onTimeout(evacuation);
      }
      await sleep(pollIntervalMs);
    }
  });
}

function requireProgress(host: string, { step, problem, volumes = [] }: Evacuation): void {
  const cancel = 'cancel with "mesolite undrain"';
  if (step === "cancelling") throw new CommandError(`${host} is no longer draining: another client cancelled the drain`);
  if (step && problem)
    throw new CommandError(`Cannot drain ${host}. ${cleanText(problem)}\nMarathon keeps trying. Fix the cause, or ${cancel}`);
  const failed = volumes.filter(({ status }) => status === "failed");
  if (failed.length === 0 || volumes.some(({ status }) => status === "waiting" || status === "moving")) return;
  const list = [`These moves have failed, and nothing was deleted on ${host}:`, ...failed.map(volumeLine)].join("\n  ");
  throw new CommandError(
    `${list}\nOnly the apps of these volumes can start on ${host} meanwhile. Run the command again to retry, or ${cancel}`,
  );
}
