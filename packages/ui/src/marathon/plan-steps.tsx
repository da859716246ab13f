import type { AppPlan, Plan } from "@mesolite/api";
import type { ReactNode } from "react";
import { StateLabel } from "../shared/state-label.tsx";
import type { Change } from "./change.ts";
import { messages } from "./messages.ts";
import { type PlanLine, planLines } from "./plan-lines.ts";
import { replaceBounds } from "./replace-bounds.ts";
import { rolloutMessages } from "./rollouts/messages.ts";
import { useApp } from "./use-app.ts";

/** Lists the effects of a change on instances, in the order in which they happen. */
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

/**
 * Shows the minimum and maximum instance counts during a replacement. Renders nothing if the change modifies the upgrade strategy
 * itself.
 */
function BoundsLine({ app }: { app: AppPlan }): ReactNode {
  const { data } = useApp(app.id);
  if (!data || app.differences.some(({ path }) => /^\/(upgradeStrategy|scheduling\/upgrade)/.test(path))) return null;
  const { minHealthy, maxRunning } = replaceBounds({ ...data, instances: app.keep + app.start }, app.stopsFirst);
  return <Line tone="idle" text={messages.bounds(Math.min(minHealthy, data.tasksRunning), maxRunning)} />;
}

function Line({ tone, text }: PlanLine): ReactNode {
  return (
    <li>
      <StateLabel tone={tone}>{""}</StateLabel>
      <span>{text}</span>
    </li>
  );
}
