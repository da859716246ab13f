import type { Plan } from "@mesolite/api";
import { useQueryClient } from "@tanstack/react-query";
import { Link, useNavigate, useRouter } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { Button } from "../shared/button.tsx";
import { Problem } from "../shared/problem.tsx";
import { apps } from "./api.ts";
import { isSameChange, needsForce, planOf, send } from "./change.ts";
import { Diff } from "./diff.tsx";
import { type Draft, dropDraft, loadDraft } from "./draft.ts";
import { messages } from "./messages.ts";
import { Placement } from "./placement.tsx";
import { PlanSteps } from "./plan-steps.tsx";
import { useAction } from "./use-action.ts";
import { useConsent } from "./use-consent.tsx";
import { usePlan } from "./use-plan.ts";
import { PlannedVolumes } from "./volumes/planned-volumes.tsx";

/** Shows the plan for a prepared change, with the button that applies it. */
export function PlanPage(): ReactNode {
  const [draft] = useState(loadDraft);
  if (draft) return <Prepared draft={draft} />;
  return (
    <>
      <h1>{messages.plan}</h1>
      <p className="muted">
        {messages.noDraft} <Link to="/">{messages.applications}</Link>
      </p>
    </>
  );
}

function Prepared({ draft }: { draft: Draft }): ReactNode {
  const [isDeployed, setDeployed] = useState(false);
  const { data: plan, error, isFetching } = usePlan(draft.change, isDeployed);
  // The plan as the user reviewed it. It is kept separately because `plan` is refetched continuously.
  const [read, setRead] = useState<Plan>();
  if (!read && plan && !isFetching) setRead(plan);
  const consent = useConsent(plan);
  const queries = useQueryClient();
  const navigate = useNavigate();
  const { history } = useRouter();
  const deploy = useAction(
    async (force) => {
      const latest = await queries.fetchQuery({ ...planOf(draft.change), staleTime: 0 });
      if (read && !isSameChange(read, latest)) {
        // Another client has changed the app since the review. Deploying now would silently overwrite that change.
        setRead(latest);
        throw new Error(messages.changesDiffer);
      }
      if (consent.blocks(latest)) throw new Error(messages.newObjection);
      await send(draft.change, force ? "force" : undefined, consent.accepted);
    },
    async () => {
      setDeployed(true); // The page may stay open for a moment after the navigation.
      dropDraft();
      const [app] = plan?.apps ?? [];
      // Refresh the app list, which the detail page uses to recognize the id as a pod.
      if (app?.isPod) await queries.invalidateQueries({ queryKey: apps.queryKey, exact: true });
      if (app?.isJob) return navigate({ to: "/jobs/$jobId", params: { jobId: app.id } });
      const isOne = plan?.apps.length === 1 && app?.change !== "remove";
      await (isOne && app ? navigate({ to: "/apps/$appId", params: { appId: app.id } }) : navigate({ to: "/deployments" }));
    },
  );
  // If the plan requires cancelling a conflicting deployment, the button sends the change with `force`.
  const isForced = needsForce(draft.change, plan);
  return (
    <>
      <div className="bar">
        <h1>{messages.planOf(draft.title)}</h1>
        <div className="buttons">
          <Button look="quiet" onClick={() => history.back()}>
            {messages.backToEdit}
          </Button>
          <Button
            className="writes"
            look="main"
            isPending={deploy.isPending}
            disabled={!plan || consent.blocks(plan)}
            onClick={() => deploy.run(isForced)}
          >
            {messages.deploy}
          </Button>
        </div>
      </div>
      <Problem error={error} what={messages.refused} />
      <Problem error={deploy.error} what={messages.notDeployed} />
      {consent.prompt}
      {plan && <PlannedVolumes plan={plan} />}
      {plan && <PlanDetails plan={plan} draft={draft} />}
    </>
  );
}

function PlanDetails({ plan, draft }: { plan: Plan; draft: Draft }): ReactNode {
  const hasPlacement = plan.apps.some(({ placement, start }) => start > 0 && (placement ?? plan.problem) !== undefined);
  const what = (
    <>
      <h2>{messages.whatChanges}</h2>
      <Changes plan={plan} draft={draft} />
    </>
  );
  const steps = (
    <>
      <h2>{messages.steps}</h2>
      <div className="card pad">
        <PlanSteps plan={plan} change={draft.change} />
      </div>
    </>
  );
  if (!hasPlacement)
    return (
      <div className="split">
        <div>{what}</div>
        <div>{steps}</div>
      </div>
    );
  return (
    <div className="split">
      <div>
        {what}
        <div className="apart">{steps}</div>
      </div>
      <div>
        <h2>{messages.placementTitle}</h2>
        <div className="card pad">
          <Placement plan={plan} />
        </div>
      </div>
    </div>
  );
}

function Changes({ plan, draft }: { plan: Plan; draft: Draft }): ReactNode {
  const created = plan.apps.length === 1 && plan.apps[0]?.change === "create";
  if (created) return <Diff differences={[{ path: "", after: draft.change.body }]} />;
  return plan.apps.map(({ id, change, differences }) => (
    <div key={id} className="change">
      {plan.apps.length > 1 && <h3>{id}</h3>}
      {change === "update" ? <Diff differences={differences} /> : <p className="muted">{messages.changes[change]}</p>}
    </div>
  ));
}
