import { span } from "../shared/format.ts";
import type { Tone } from "../shared/state-word.tsx";
import type { AppPlan } from "./change.ts";
import { messages } from "./rollouts/messages.ts";
import { words } from "./words.ts";

export interface PlanLine {
  readonly tone: Tone;
  readonly text: string;
}

const line = (tone: Tone, text: string): PlanLine => ({ tone, text });

/** What a change does to the instances of one app, in order, followed by Marathon's warnings. */
export function planLines(plan: AppPlan): PlanLine[] {
  return [...instanceLines(plan), ...(plan.warnings ?? []).map((warning) => line("wait", messages.warning(warning)))];
}

function instanceLines({ change, restarts, canary, start, stop, keep }: AppPlan): PlanLine[] {
  if (change === "remove") return [line("bad", stop > 0 ? words.planStops(stop) : words.planRemoves)];
  if (canary) return canaryLines(canary, start, keep);
  const kept = keep > 0 ? [line("idle", words.planKeeps(keep))] : [];
  if (restarts && stop > 0 && start > 0)
    return [line("ok", words.planStartsNew(start)), line("bad", words.planStopsOld(stop)), ...kept];
  return [
    ...(start > 0 ? [line("ok", words.planStarts(start))] : []),
    ...(stop > 0 ? [line("bad", words.planStops(stop))] : []),
    ...kept,
  ];
}

/** @param keep instances that already run the new definition, for example when an app is scaled during its pause */
function canaryLines({ instances, pauseSeconds }: NonNullable<AppPlan["canary"]>, start: number, keep: number): PlanLine[] {
  const first = Math.max(0, instances - keep);
  const running = instances - first;
  return [
    ...(running > 0 ? [line("idle", messages.canariesContinue(running))] : []),
    ...(first > 0 ? [line("ok", messages.canariesStart(first))] : []),
    line("wait", pauseSeconds === undefined ? messages.pausesUntilPromoted : messages.pausesFor(span(pauseSeconds * 1000))),
    ...(start > first ? [line("ok", messages.afterPromotion(start - first))] : []),
  ];
}
