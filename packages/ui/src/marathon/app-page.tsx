import { jobIdOfApp } from "@mesolite/api/job-id";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Button } from "../shared/button.tsx";
import { MaybeStale } from "../shared/banner.tsx";
import { Problem } from "../shared/problem.tsx";
import { StateLabel } from "../shared/state-label.tsx";
import { Tabs } from "../shared/tabs.tsx";
import { Name } from "../shared/name.tsx";
import { type QueueItem, isGone, projects, queue, versions } from "./api.ts";
import type { App } from "./app.ts";
import type { AppDialog } from "./app-dialogs.tsx";
import { AppEvents } from "./app-events.tsx";
import { AppMenu } from "./app-menu.tsx";
import { stateOf, toneOfState } from "./app-state.ts";
import { Instances, listName } from "./instances.tsx";
import { appJobMessages } from "./jobs/app-messages.ts";
import { Overview } from "./overview.tsx";
import { RolloutActions } from "./rollouts/rollout-actions.tsx";
import { useApp } from "./use-app.ts";
import { Versions } from "./versions.tsx";
import { messages } from "./messages.ts";
import { Loading } from "../shared/loading.tsx";

const AppDialogs = lazy(async () => ({ default: (await import("./app-dialogs.tsx")).AppDialogs }));
const LogsTab = lazy(async () => ({ default: (await import("./logs-tab.tsx")).LogsTab }));
const AppUsage = lazy(async () => ({ default: (await import("./app-usage.tsx")).AppUsage }));
const EditApp = lazy(async () => ({ default: (await import("./edit-app.tsx")).EditApp }));
const ScheduledOverview = lazy(async () => ({ default: (await import("./jobs/job-page.tsx")).ScheduledOverview }));
const route = getRouteApi("/apps/$appId");

/** The page of one app or pod, with its status, diagnosis and logs. */
export function AppPage(): ReactNode {
  const { appId } = route.useParams();
  const { data: app, error, dataUpdatedAt } = useApp(appId);
  const queued = useQuery(queue).data?.find((item) => item.app?.id === appId);
  if (isGone(error)) return <Gone appId={appId} />;
  return (
    <>
      <Head appId={appId} app={app} queued={queued} atMs={dataUpdatedAt} />
      <Problem error={error} what={app ? messages.staleData : messages.noResponseFromMarathon} />
      {app && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <Part app={app} queued={queued} />
        </MaybeStale>
      )}
    </>
  );
}

interface HeadProps {
  readonly appId: string;
  /** Undefined until Marathon responds. */
  readonly app: App | undefined;
  readonly queued: QueueItem | undefined;
  readonly atMs: number;
}

function Head({ appId, app, queued, atMs }: HeadProps): ReactNode {
  const [dialog, setDialog] = useState<AppDialog | null>(null);
  const navigate = route.useNavigate();
  const isDeploying = app !== undefined && app.deployments.length > 0;
  // During a deployment, a narrow screen shows the Promote and Roll back buttons instead of Scale and Edit. Scale and Edit remain
  // available in the menu.
  const secondary = isDeploying ? "opt writes" : "writes";
  const restarts = app?.restarts?.count ?? 0;
  const state = app && stateOf(app, queued, atMs);
  return (
    <>
      <Crumbs appId={appId} />
      <div className="bar app-head">
        <h1>{appId.slice(appId.lastIndexOf("/") + 1)}</h1>
        {app && state && (
          <StateLabel tone={toneOfState[state]}>{messages.stateOf(state, app.tasksRunning, app.instances)}</StateLabel>
        )}
        {app?.sidecar && (
          <span className="muted">
            {appJobMessages.sidecarOf}{" "}
            <Link to="/apps/$appId" params={{ appId: app.sidecar.of }}>
              {app.sidecar.of}
            </Link>
          </span>
        )}
        {restarts > 0 && <span className="muted">{messages.restarts(restarts)}</span>}
        {app && (
          <div className="buttons">
            {isDeploying && <RolloutActions app={app} onRollBack={() => setDialog("rollBack")} />}
            {app.schedule && (
              <Link className="btn" to="/jobs/$jobId" params={{ jobId: jobIdOfApp(app.id) }}>
                {appJobMessages.showJob}
              </Link>
            )}
            {!app.onEveryAgent && !app.schedule && !app.sidecar && (
              <Button className={secondary} onClick={() => setDialog(app.instances === 0 ? "resume" : "scale")}>
                {app.instances === 0 ? messages.resume : messages.scale}
              </Button>
            )}
            {app.instances > 0 && (
              <Button className="opt writes" onClick={() => setDialog("restart")}>
                {messages.restart}
              </Button>
            )}
            <Link className={`btn ${secondary}`} to="/apps/$appId" params={{ appId }} search={{ tab: "configuration" }}>
              {messages.edit}
            </Link>
            <AppMenu app={app} choose={setDialog} />
          </div>
        )}
      </div>
      <Suspense>
        {app && dialog && (
          <AppDialogs app={app} dialog={dialog} close={() => setDialog(null)} onDestroyed={() => void navigate({ to: "/" })} />
        )}
      </Suspense>
    </>
  );
}

/** Breadcrumbs for the app's parent groups. Each links to its project, or to the list of its apps. */
function Crumbs({ appId }: { appId: string }): ReactNode {
  const groups = appId.split("/").slice(1, -1);
  const projectId = useQuery(projects).data?.find(({ services }) => services.includes(appId))?.id;
  return (
    <nav className="crumbs" aria-label={messages.groups}>
      <Link to="/">{messages.applications}</Link>
      {groups.map((group, i) => (
        <span key={i}>
          {" / "}
          {projectId !== undefined && i === groups.length - 1 ? (
            <Link to="/projects/$projectId" params={{ projectId }}>
              {group}
            </Link>
          ) : (
            <Link to="/" search={{ q: `/${groups.slice(0, i + 1).join("/")}/` }}>
              {group}
            </Link>
          )}
        </span>
      ))}
      {" /"}
    </nav>
  );
}

function Part({ app, queued }: { app: App; queued: QueueItem | undefined }): ReactNode {
  const { tab = "overview" } = route.useSearch();
  const known = useQuery(versions(app)).data;
  const tabs = [
    { key: "overview", text: messages.overview },
    { key: "instances", text: listName(app), count: app.tasks?.length ?? 0 },
    { key: "logs", text: messages.logs },
    { key: "metrics", text: messages.metricsTab },
    { key: "configuration", text: messages.configuration },
    { key: "versions", text: messages.versions, ...(known ? { count: known.length } : {}) },
    { key: "events", text: messages.events },
  ].filter(({ key }) => !app.schedule || !["instances", "logs", "metrics"].includes(key));
  return (
    <>
      <Tabs label={app.id} tabs={tabs} value={tab} />
      <Suspense fallback={<Loading />}>
        {tab === "overview" &&
          (app.schedule ? <ScheduledOverview jobId={jobIdOfApp(app.id)} /> : <Overview app={app} queued={queued} />)}
        {tab === "instances" && <Instances app={app} queued={queued} />}
        {tab === "logs" && <LogsTab key={app.id} app={app} />}
        {tab === "metrics" && <AppUsage appId={app.id} />}
        {tab === "configuration" && <EditApp key={app.id} app={app} />}
        {tab === "versions" && <Versions app={app} />}
        {tab === "events" && <AppEvents appId={app.id} />}
      </Suspense>
    </>
  );
}

function Gone({ appId }: { appId: string }): ReactNode {
  return (
    <>
      <Crumbs appId={appId} />
      <h1>
        <Name text={appId} />
      </h1>
      <p className="muted">{messages.noSuchApp}</p>
      <Link className="btn" to="/">
        {messages.allApplications}
      </Link>
    </>
  );
}
