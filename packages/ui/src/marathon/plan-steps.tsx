import type { AppPlan, Plan } from "@mesolite/api";
import type { ReactNode } from "react";
import { StateWord } from "../shared/state-word.tsx";
import type { Change } from "./change.ts";
import { messages } from "./messages.ts";
import { type PlanLine, planLines } from "./plan-lines.ts";
import { replaceBounds } from "./replace-bounds.ts";
import { rolloutMessages } from "./rollouts/messages.ts";
import { useApp } from "./use-app.ts";

/** What a change does to instances, in the order in which it happens. */
export function PlanSteps({ plan, change }: { plan: Plan; change: Change | undefined }): ReactNode {
  const lines = plan.apps.flatMap((app) =>
    planLines(app).map(({ tone, text }) => ({ tone, text: plan.apps.length > 1 ? `${app.id}: ${text}` : text })),
  );
  const conflict = change?.rollsBackApp === undefined ? messages.stopsDeployment : rolloutMessages.appScope(change.rollsBackApp);
  return (
    <ol className="steps">
      {plan.deployments.length > 0 && <Line tone="wait" text={conflict} />}
      {lines.length === 0 && <Line tone="idle" text={messages.nothingHappens} />}
      {lines.map(({ tone, text }) => (
        <Line key={text} tone={tone} text={text} />
      ))}
      {plan.apps.length === 1 && plan.apps[0]?.restarts && <BoundsLine app={plan.apps[0]} />}
    </ol>
  );
}

/** How much of an app runs while it is replaced. A change of just that is not foreseen here. */
function BoundsLine({ app }: { app: AppPlan }): ReactNode {
  const { data } = useApp(app.id);
  if (!data || app.differences.some(({ path }) => /^\/(upgradeStrategy|scheduling\/upgrade)/.test(path))) return null;
  const { fewestHealthy, mostAtOnce } = replaceBounds({ ...data, instances: app.keep + app.start });
  return <Line tone="idle" text={messages.bounds(Math.min(fewestHealthy, data.tasksRunning), mostAtOnce)} />;
}

function Line({ tone, text }: PlanLine): ReactNode {
  return (
    <li>
      <StateWord tone={tone}>{""}</StateWord>
      <span>{text}</span>
    </li>
  );
}
