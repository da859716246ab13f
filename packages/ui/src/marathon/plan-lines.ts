import type { AppPlan } from "@mesolite/api";
import { span } from "../shared/format.ts";
import type { Tone } from "../shared/state-label.tsx";
import { warningTexts } from "./diagnosis/text.ts";
import { messages } from "./messages.ts";
import { rolloutMessages } from "./rollouts/messages.ts";

export interface PlanLine {
  readonly tone: Tone;
  readonly text: string;
}

const line = (tone: Tone, text: string): PlanLine => ({ tone, text });

/** What a change does to the instances of one app, in order, followed by Marathon's warnings. */
export function planLines(plan: AppPlan): PlanLine[] {
  return [...instanceLines(plan), ...warningTexts(plan).map((warning) => line("wait", rolloutMessages.warning(warning)))];
}

function instanceLines({ change, restarts, runsOnce, stopsFirst, canary, start, stop, keep }: AppPlan): PlanLine[] {
  if (change === "remove") return [line("bad", stop > 0 ? messages.planStops(stop) : messages.planRemoves)];
  if (runsOnce) return [line("ok", messages.planRunsOnce)];
  if (canary) return canaryLines(canary, start, keep);
  const kept = keep > 0 ? [line("idle", messages.planKeeps(keep))] : [];
  if (stopsFirst && stop > 0 && start > 0)
    return [line("bad", messages.planStopsFirst(stop)), line("ok", messages.planStarts(start)), ...kept];
  if (restarts && stop > 0 && start > 0)
    return [line("ok", messages.planStartsNew(start)), line("bad", messages.planStopsOld(stop)), ...kept];
  return [
    ...(start > 0 ? [line("ok", messages.planStarts(start))] : []),
    ...(stop > 0 ? [line("bad", messages.planStops(stop))] : []),
    ...kept,
  ];
}

/**
 * @param keep the number of instances that already run the new definition. Such instances exist, for example, if an app is scaled
 * while its canary deployment is paused
 */
function canaryLines({ instances, pauseSeconds }: NonNullable<AppPlan["canary"]>, start: number, keep: number): PlanLine[] {
  const first = Math.max(0, instances - keep);
  const running = instances - first;
  return [
    ...(running > 0 ? [line("idle", rolloutMessages.canariesContinue(running))] : []),
    ...(first > 0 ? [line("ok", rolloutMessages.canariesStart(first))] : []),
    line(
      "wait",
      pauseSeconds === undefined ? rolloutMessages.pausesUntilPromoted : rolloutMessages.pausesFor(span(pauseSeconds * 1000)),
    ),
    ...(start > first ? [line("ok", rolloutMessages.afterPromotion(start - first))] : []),
  ];
}
