import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Button } from "../shared/button.tsx";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";
import { causeText, sentence } from "./cause-text.ts";
import { resetDelay, scaling } from "./change.ts";
import { keepDraft } from "./draft.ts";
import {
  type Advice,
  type Cause,
  type Explanation,
  explanation,
  isUnfinished,
  mainCauses,
  masterNote,
  obstacles,
} from "./explanation.ts";
import { Funnel } from "./funnel-bars.tsx";
import { changesOf, type MendChange } from "./mend.ts";
import { SetLinks } from "./secrets/set-links.tsx";
import { useAction } from "./use-action.ts";
import { MissingVolumeLink } from "./volumes/missing-volume-link.tsx";
import { words } from "./words.ts";
import { mib, trim } from "../shared/format.ts";

/** Why the app is not as it is wanted: undefined when it is, "asked" until the answer is there. */
export function useWhy(app: App, queued: QueueItem | undefined): Explanation | "asked" | undefined {
  const isWanted = isUnfinished(app, queued);
  const { data, isPending } = useQuery(explanation(app.id, isWanted));
  if (!isWanted) return undefined;
  if (!data) return isPending ? "asked" : undefined;
  return mainCauses(data).length + data.agents.length > 0 || masterNote(data) !== undefined ? data : undefined;
}

interface Props {
  readonly app: App;
  readonly why: Explanation | "asked";
  readonly queued: QueueItem | undefined;
}

/** The loudest thing on the page of what does not run: the rules, the one that leaves nobody, and the smallest change that helps. */
export function WhyPanel({ app, why, queued }: Props): ReactNode {
  const missing = Math.max(0, app.instances - app.tasksRunning);
  return (
    <section className="card pad why" aria-label={words.why}>
      <h2>{missing > 0 ? words.whyMissing(missing) : words.why}</h2>
      {why === "asked" ? <p className="muted">{"…"}</p> : <Reasons app={app} why={why} queued={queued} />}
    </section>
  );
}

function Reasons({ app, why, queued }: Props & { readonly why: Explanation }): ReactNode {
  const advice = why.help?.find((help) => help.kind === "change");
  const mend = why.help?.find((help) => help.kind === "mend");
  const note = masterNote(why);
  return (
    <>
      {mainCauses(why).map((cause) => (
        <CauseText key={cause.kind + cause.text} app={app} cause={cause} />
      ))}
      {why.agents.length > 0 && <Funnel app={app} why={why} />}
      {note !== undefined && <p>{note}</p>}
      {mend && <p className="remedy">{sentence(mend.text)}</p>}
      {(queued?.delay.timeLeftSeconds ?? 0) > 0 && <LaunchNow app={app} />}
      {advice ? <Fix app={app} advice={advice} /> : <Obstacles why={why} />}
    </>
  );
}

function CauseText({ app, cause }: { app: App; cause: Cause }): ReactNode {
  const lines = cause.stderr?.lines ?? [];
  return (
    <div className="cause">
      <p>{causeText(cause)}</p>
      {lines.length > 0 && <pre className="last-words">{lines.join("\n")}</pre>}
      {cause.kind === "waitsForSecrets" && <SetLinks {...cause} />}
      <MissingVolumeLink appId={app.id} cause={cause} />
    </div>
  );
}

/** The delay ends by itself: this is for who has just mended the cause. */
function LaunchNow({ app }: { app: App }): ReactNode {
  const reset = useAction(() => resetDelay(app.id));
  return (
    <Button isSmall isPending={reset.isPending} onClick={() => reset.run(false)}>
      {words.launchNow}
    </Button>
  );
}

function Fix({ app, advice }: { app: App; advice: Advice }): ReactNode {
  const changes = changesOf(app, advice);
  const navigate = useNavigate();
  const plan = (): void => {
    const { patch } = advice;
    // Of a pod nothing but the number of instances is advised.
    const change = app.pod
      ? scaling(app, patch.instances ?? app.instances)
      : { method: "PUT" as const, path: `apps/${app.id}`, body: patch };
    keepDraft({ title: app.id, change });
    void navigate({ to: "/plan" });
  };
  // Fewer instances need no place that they don't have.
  const isFewer = changes.some(({ kind }) => kind === "instances");
  return (
    <div className="fix">
      <span>
        <b>{words.smallestChange}</b> {changes.map(mendText).join(words.and)}
        {!isFewer && (
          <>
            {" "}
            {words.fitsOn} <span className="mono">{advice.host}</span>
            {words.fitsNow}
          </>
        )}
      </span>
      <Button look="main" onClick={plan}>
        {words.planIt}
      </Button>
    </div>
  );
}

function mendText(change: MendChange): string {
  switch (change.kind) {
    case "amount": {
      const show = change.field === "mem" || change.field === "disk" ? mib : trim;
      return `${words.fields[change.field]} ${show(change.from)} → ${show(change.to)}`;
    }
    case "instances":
      return words.mendInstances(change.from, change.to);
    case "constraint":
      return words.mendConstraint(change.from, change.to);
    case "role":
      return words.mendRole(change.to);
    case "label":
      return words.mendLabel(change.text);
    default:
      return change satisfies never;
  }
}

/** More agents do not help a reader. */
const maxRows = 4;

function Obstacles({ why }: { why: Explanation }): ReactNode {
  const rows = obstacles(why);
  if (rows.length === 0) return null;
  return (
    <ul className="obstacles">
      {rows.slice(0, maxRows).map((row) => (
        <li key={row.agentId}>
          <span className="mono">{row.host}</span> {row.problems.join("; ")}
          {row.remedies.length > 0 && <div className="muted">{sentence(row.remedies.join("; "))}</div>}
        </li>
      ))}
      {rows.length > maxRows && <li className="muted">{words.moreAgents(rows.length - maxRows)}</li>}
    </ul>
  );
}
