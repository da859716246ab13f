import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { Ago } from "../shared/ago.tsx";
import { MaybeStale } from "../shared/banner.tsx";
import { Button } from "../shared/button.tsx";
import { PlanDialog } from "../shared/plan-dialog.tsx";
import { Problem } from "../shared/problem.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { instanceRuns } from "./app-state.ts";
import { send, stopping } from "./change.ts";
import { type Deployment, polledDeployments } from "./deployments.ts";
import { causeText } from "./diagnosis/text.ts";
import { explanation } from "./explanation.ts";
import { Needles } from "../shared/needles.tsx";
import { Name } from "../shared/name.tsx";
import { MovesCard } from "./rebalance/moves-card.tsx";
import { RebalanceButton } from "./rebalance/rebalance-button.tsx";
import { rolloutMessages } from "./rollouts/messages.ts";
import { PromoteButton } from "./rollouts/promote-button.tsx";
import { DeploymentRollbackDialog } from "./rollouts/rollback-dialogs.tsx";
import { useAction } from "./use-action.ts";
import { useApp } from "./use-app.ts";
import { MissingVolumeLink } from "./volumes/missing-volume-link.tsx";
import { messages } from "./messages.ts";

/** Lists the deployments in progress, with their steps and a rollback button. */
export function DeploymentsPage(): ReactNode {
  const { data, error, dataUpdatedAt } = useQuery(polledDeployments);
  return (
    <>
      <div className="bar">
        <h1>{messages.deployments}</h1>
        <RebalanceButton />
      </div>
      <MovesCard />
      <Problem error={error} what={data ? messages.staleData : messages.noResponseFromMarathon} />
      {data && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          {data.length === 0 && (
            <div className="card empty">
              {messages.noDeployment} <Link to="/events">{messages.events}</Link>
            </div>
          )}
          {data.map((deployment) => (
            <DeploymentCard key={deployment.id} deployment={deployment} />
          ))}
        </MaybeStale>
      )}
    </>
  );
}

/** The maximum number of current actions and upcoming steps to list. A change to a large group has thousands of actions. */
const maxActions = 8;

function DeploymentCard({ deployment }: { deployment: Deployment }): ReactNode {
  const { id, version, affectedApps, steps, currentStep, totalSteps, currentActions, pausedApps = [] } = deployment;
  const paused = new Set(pausedApps);
  // List paused apps first, so that their buttons stay visible when a long list of actions is truncated.
  const current = currentActions.toSorted((a, b) => Number(paused.has(b.app)) - Number(paused.has(a.app)));
  const [dialog, setDialog] = useState<"rollBack" | "stop" | null>(null);
  const title = affectedApps.length === 1 ? (affectedApps[0] ?? "") : messages.appsChange(affectedApps.length);
  const close = (): void => setDialog(null);
  return (
    <section className="card pad deployment" aria-label={title}>
      <div className="bar">
        <h2>
          {affectedApps.length === 1 ? (
            <Link to="/apps/$appId" params={{ appId: title }}>
              {title}
            </Link>
          ) : (
            title
          )}
        </h2>
        <span className="muted">
          {messages.stepOf(currentStep, totalSteps)} · <Ago atMs={Date.parse(version)} />
        </span>
        <div className="buttons">
          <Button className="writes" look="quiet" onClick={() => setDialog("stop")}>
            {messages.stopDeployment}
          </Button>
          <Button className="writes" onClick={() => setDialog("rollBack")}>
            {messages.rollBack}
          </Button>
          {pausedApps.length > 1 && <PromoteButton deploymentId={id} appIds={pausedApps} />}
        </div>
      </div>
      <ol className="steps">
        {steps.slice(0, currentStep - 1).map(({ actions }, i) => (
          <li key={i}>
            <StateLabel tone="ok">{messages.done}</StateLabel>
            <span className="muted">{actionsText(actions)}</span>
          </li>
        ))}
        {current.slice(0, maxActions).map((action) => (
          <li key={`${action.action} ${action.app}`}>
            {paused.has(action.app) ? (
              <StateLabel tone="wait">{rolloutMessages.paused}</StateLabel>
            ) : (
              <ActionState appId={action.app} />
            )}
            <CurrentAction {...action}>
              {paused.has(action.app) && <PromoteButton deploymentId={id} appIds={[action.app]} isSmall />}
            </CurrentAction>
          </li>
        ))}
        {currentActions.length > maxActions && <li className="muted">{messages.moreApps(currentActions.length - maxActions)}</li>}
        {steps.slice(currentStep, currentStep + maxActions).map(({ actions }, i) => (
          <li key={i}>
            <StateLabel tone="idle">{messages.after}</StateLabel>
            <span className="muted">{actionsText(actions)}</span>
          </li>
        ))}
      </ol>
      {dialog === "rollBack" && <DeploymentRollbackDialog id={id} title={title} close={close} />}
      {dialog === "stop" && <StopDialog deployment={deployment} title={title} close={close} />}
    </section>
  );
}

function actionsText(actions: Deployment["currentActions"]): string {
  const named = actions.slice(0, 3).map(({ action, app }) => `${messages.actionNames[action] ?? action} ${app}`);
  return [...named, ...(actions.length > 3 ? [messages.moreApps(actions.length - 3)] : [])].join(", ");
}

/** An app can finish its part of the current step before the other apps do. */
function ActionState({ appId }: { appId: string }): ReactNode {
  const isDone = useApp(appId).data?.rollout === "none";
  return <StateLabel tone={isDone ? "ok" : "busy"}>{isDone ? messages.done : messages.now}</StateLabel>;
}

/** A current action and what it is waiting for, with the same wording as on the app's page. */
function CurrentAction({
  action,
  app: appId,
  children,
}: Deployment["currentActions"][number] & { children: ReactNode }): ReactNode {
  const { data: app } = useApp(appId);
  const { data: why } = useQuery(explanation(appId, true));
  const causes = (why?.causes ?? []).filter(({ kind }) => kind !== "nothingToLaunch" && kind !== "waitsForDeployment");
  return (
    <div className="current-action">
      <div className="what">
        {messages.actionNames[action] ?? action}{" "}
        <Link to="/apps/$appId" params={{ appId }}>
          <Name text={appId} />
        </Link>{" "}
        {app && app.instances > 0 && (
          <>
            <Needles runs={instanceRuns(app, "deploying")} label={messages.runningOf(app.tasksRunning, app.instances)} />
            <span className="muted">
              {app.tasksRunning}/{app.instances}
            </span>
          </>
        )}
      </div>
      {causes.map((cause) => (
        <div key={cause.kind + cause.text} className="muted">
          {causeText(cause)}
          <MissingVolumeLink appId={appId} cause={cause} />
        </div>
      ))}
      {children}
    </div>
  );
}

/** Cancelling leaves the apps as they are at that moment, partly on the old version and partly on the new one. */
function StopDialog({ deployment, title, close }: { deployment: Deployment; title: string; close: () => void }): ReactNode {
  const stop = useAction(() => send(stopping(deployment.id), "force"), close);
  return (
    <PlanDialog
      title={messages.stopTitle(title)}
      confirm={messages.stopDeployment}
      isDanger
      isPending={stop.isPending}
      error={stop.error}
      run={() => stop.run(true)}
      close={close}
    >
      <p>{messages.stopPlan}</p>
    </PlanDialog>
  );
}
