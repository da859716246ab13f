/** Marathon's diagnoses, advice and warnings in the UI's language. */
import type {
  Advice,
  AppPlan,
  Cause,
  FitChange,
  MasterProblem,
  Mismatch,
  PlannedPreemption,
  ServiceProblem,
} from "@mesolite/api";
import { preemption } from "../../shared/diagnosis/sharing-zh.ts";
import { sentence, translate, translateKeepingAddresses } from "../../shared/diagnosis/translate.ts";
import { plural } from "../../shared/language.ts";
import * as zh from "./zh.ts";

export function causeText(cause: Cause): string {
  return sentence(translate(cause, withoutCommands(cause), zh.cause));
}

/** Rewords the causes whose server text mentions CLI commands, because the UI has buttons for those actions. */
function withoutCommands(cause: Cause): string {
  if (cause.kind === "waitsForPromotion")
    return `The canaries are running. The other instances are replaced when ${cause.promotesItself ? "the pause ends or " : ""}you promote the update.`;
  if (cause.kind !== "waitsForData" || cause.why !== "missing") return cause.text;
  const data = cause.volume === undefined ? `The data of ${plural(cause.instances, "instance")}` : `The volume ${cause.volume}`;
  if (cause.diskProblem !== undefined) return `${data} is on a disk that agent ${cause.host} cannot use: ${cause.diskProblem}`;
  const loss = cause.isAgentGone
    ? `was on agent ${cause.host}, which is no longer in the cluster`
    : `no longer exists on agent ${cause.host}`;
  return `${data} ${loss}. Restore a backup, or delete the missing volume to start on an empty one.`;
}

export const mismatchText = (mismatch: Mismatch): string => translate(mismatch, mismatch.text ?? mismatch.reason, zh.mismatch);
export const fitChangeText = (change: FitChange): string => translate(change, change.text, zh.fitChange);

export function failureAdviceText(advice: Extract<Advice, { kind: "mend" }>): string {
  return sentence(translate(advice, advice.text, ({ failure }) => zh.failureAdvice[failure]));
}

export function serviceProblemText(problem: ServiceProblem): string {
  return sentence(translate(problem, problem.text, zh.serviceProblem));
}

export function preemptionText(planned: PlannedPreemption): string {
  return sentence(translate(planned, planned.text, preemption));
}

export function warningTexts({ warnings = [], warningDetails }: AppPlan): string[] {
  return warnings.map((text, i) => translateKeepingAddresses(warningDetails?.[i], text, zh.warning));
}

export function masterProblemText(english: string, detail: MasterProblem | undefined): string {
  return translate(detail, english, zh.masterProblem);
}
