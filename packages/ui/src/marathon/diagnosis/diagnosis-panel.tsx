import type { Cause, Explanation } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Button } from "../../shared/button.tsx";
import { SharingPanel } from "../../shared/diagnosis/sharing-panel.tsx";
import { sentence } from "../../shared/diagnosis/translate.ts";
import { mib, trim } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import { changesOf, type AdvisedChange } from "../advised-changes.ts";
import type { QueueItem } from "../api.ts";
import type { App } from "../app.ts";
import { patching, resetDelay, scaling } from "../change.ts";
import { CauseDetails } from "./cause-details.tsx";
import { failureAdviceText } from "./text.ts";
import { saveDraft } from "../draft.ts";
import { type ChangeAdvice, explanation, isUnfinished, mainCauses, masterNote, obstacles } from "../explanation.ts";
import { Funnel } from "../funnel-bars.tsx";
import { messages } from "../messages.ts";
import { useAction } from "../use-action.ts";

/**
 * Explains why the app is not in its desired state. Returns undefined if the app is in that state, and "pending" until the
 * response arrives.
 */
export function useWhy(app: App, queued: QueueItem | undefined): Explanation | "pending" | undefined {
  const isWanted = isUnfinished(app, queued);
  const volumes = app.pod?.spec.volumes ?? app.container?.volumes ?? [];
  const hasData = app.compose !== undefined || volumes.some(({ persistent, named }) => persistent ?? named);
  const { data, isPending } = useQuery(explanation(app.id, isWanted || hasData));
  if (!isWanted) {
    const causes = hasData ? data?.causes.filter(isAboutVolume) : undefined;
    return data && causes?.length ? { ...data, causes, help: [] } : undefined;
  }
  if (!data) return isPending ? "pending" : undefined;
  return mainCauses(data).length + data.agents.length > 0 || masterNote(data) !== undefined ? data : undefined;
}

/** A volume may need attention although all instances are running. */
function isAboutVolume({ kind }: Cause): boolean {
  return [
    "volumeNearlyFull",
    "volumeKeepsSize",
    "waitsForData",
    "dataOutsideVolumes",
    "dataOfEndedTask",
    "divergedCopy",
  ].includes(kind);
}

interface Props {
  readonly app: App;
  readonly why: Explanation | "pending";
  readonly queued: QueueItem | undefined;
}

/**
 * The main panel for an app that is not running. It lists the placement rules and shows which rule excludes the last eligible
 * agents. It also suggests the smallest change that would help.
 */
export function WhyPanel({ app, why, queued }: Props): ReactNode {
  return (
    <section className="card pad why" aria-label={messages.why}>
      <h2>{headingOf(app, why)}</h2>
      {why === "pending" ? <p className="muted">{"…"}</p> : <Reasons app={app} why={why} queued={queued} />}
    </section>
  );
}

function headingOf(app: App, why: Props["why"]): string {
  if (app.ended) return messages.outcome;
  if (app.restarts?.isCrashing) return messages.whyCrashing;
  const missing = Math.max(0, app.instances - app.tasksRunning);
  if (missing > 0) return messages.whyMissing(missing);
  const kinds = why === "pending" ? [] : why.causes.map(({ kind }) => kind);
  const isFailing = kinds.some((kind) => kind === "tasksFail" || kind === "unhealthy" || kind === "unconfirmed");
  return kinds.includes("waitsForPromotion") && !isFailing ? messages.canaryWaits : messages.why;
}

function Reasons({ app, why, queued }: Props & { readonly why: Explanation }): ReactNode {
  const advice = why.help?.find((help) => help.kind === "change");
  const fix = why.help?.find((help) => help.kind === "mend");
  const note = masterNote(why);
  return (
    <>
      {mainCauses(why).map((cause) => (
        <CauseDetails key={cause.kind + cause.text} appId={app.id} cause={cause} />
      ))}
      {why.agents.length > 0 && <Funnel app={app} why={why} />}
      {note !== undefined && <p>{sentence(note)}</p>}
      {why.sharing && <SharingPanel sharing={why.sharing} />}
      {fix && <p className="remedy">{failureAdviceText(fix)}</p>}
      {(queued?.delay.timeLeftSeconds ?? 0) > 0 && <LaunchNow app={app} />}
      {advice ? <Fix app={app} advice={advice} /> : <Obstacles why={why} />}
    </>
  );
}

/** The backoff expires on its own. This button lets an operator who has just fixed the cause skip the wait. */
function LaunchNow({ app }: { app: App }): ReactNode {
  const reset = useAction(() => resetDelay(app.id));
  return (
    <>
      <Button className="writes" isSmall isPending={reset.isPending} onClick={() => reset.run(false)}>
        {messages.launchNow}
      </Button>
      <Problem error={reset.error} />
    </>
  );
}

function Fix({ app, advice }: { app: App; advice: ChangeAdvice }): ReactNode {
  const changes = changesOf(app, advice);
  const navigate = useNavigate();
  const plan = (): void => {
    const { patch } = advice;
    // For a pod, the advice only ever changes the instance count.
    const change = app.pod ? scaling(app, patch.instances ?? app.instances) : patching(app, patch);
    saveDraft({ title: app.id, change });
    void navigate({ to: "/plan" });
  };
  // Scaling down needs no new placement, so no host is shown.
  const isFewer = changes.some(({ kind }) => kind === "instances");
  return (
    <div className="fix">
      <span>
        <b>{messages.suggestedChange}</b> {changes.map(changeText).join(messages.and)}
        {!isFewer && (
          <>
            {" "}
            {messages.fitsOn} <span className="mono">{machineName(advice.host)}</span>
            {messages.fitsNow}
          </>
        )}
      </span>
      <Button className="writes" look="main" onClick={plan}>
        {messages.previewChange}
      </Button>
    </div>
  );
}

function changeText(change: AdvisedChange): string {
  switch (change.kind) {
    case "amount": {
      const show = change.field === "mem" || change.field === "disk" ? mib : trim;
      return `${messages.fields[change.field]} ${show(change.from)} → ${show(change.to)}`;
    }
    case "instances":
      return messages.changeInstances(change.from, change.to);
    case "constraint":
      return messages.changeConstraint(change.from, change.to);
    case "role":
      return messages.changeRole(change.to);
    case "label":
      return messages.changeLabel(change.text);
    default:
      return change satisfies never;
  }
}

/** The maximum number of agents to list. More would not help the user. */
const maxRows = 4;

function Obstacles({ why }: { why: Explanation }): ReactNode {
  const rows = obstacles(why);
  if (rows.length === 0) return null;
  return (
    <ul className="obstacles">
      {rows.slice(0, maxRows).map((row) => (
        <li key={row.agentId}>
          <span className="mono">{machineName(row.host)}</span> {row.problems.join(messages.listSeparator)}
          {row.remedies.length > 0 && <div className="muted">{sentence(row.remedies.join(messages.listSeparator))}</div>}
        </li>
      ))}
      {rows.length > maxRows && <li className="muted">{messages.moreAgents(rows.length - maxRows)}</li>}
    </ul>
  );
}
