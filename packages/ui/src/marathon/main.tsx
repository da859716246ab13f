import { type AppState, appStates } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import {
  Outlet,
  RouterProvider,
  createHashHistory,
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  redirect,
} from "@tanstack/react-router";
import type { ReactNode } from "react";
import { StreamBanner } from "../shared/banner.tsx";
import type { EvacuationSearch } from "../shared/drain-links.ts";
import { Frame } from "../shared/frame.tsx";
import { mountPage } from "../shared/page.tsx";
import { PageProblem } from "../shared/problem.tsx";
import { apps, info, projects, queue } from "./api.ts";
import { AppsPage } from "./apps-page.tsx";
import { deployments } from "./deployments.ts";
import { useBrokenSince, useLiveEvents } from "./live.ts";
import { useReadOnly, whoami } from "./use-read-only.ts";
import { type VolumeState, volumeStates } from "./volumes/volume.ts";
import { messages } from "./messages.ts";
import { machines } from "./machines.ts";

type Search = Record<string, unknown>;

const root = createRootRoute({ component: Shell });
const home = createRoute({
  getParentRoute: () => root,
  path: "/",
  validateSearch: (search: Search): { q?: string; state?: AppState; view?: "tree" } => ({
    ...text(search, "q"),
    ...(appStates.includes(search["state"] as AppState) ? { state: search["state"] as AppState } : {}),
    ...(search["view"] === "tree" ? { view: "tree" } : {}),
  }),
  component: AppsPage,
});
// Bookmarks of Mesosphere Marathon's UI end in #/apps, or in #/group/ID for a group.
const legacyApps = createRoute({ getParentRoute: () => root, path: "/apps", beforeLoad: () => toHome() });
const group = createRoute({
  getParentRoute: () => root,
  path: "/group/$groupId",
  beforeLoad: ({ params }) => toHome(`${params.groupId}/`),
});
const create = createRoute({
  getParentRoute: () => root,
  path: "/create",
  validateSearch: (search: Search): { tab?: string } => text(search, "tab"),
  component: lazyRouteComponent(() => import("./create-page.tsx"), "CreatePage"),
});
const project = createRoute({
  getParentRoute: () => root,
  path: "/projects/$projectId",
  validateSearch: (search: Search): { tab?: string } => text(search, "tab"),
  component: lazyRouteComponent(() => import("./projects/project-page.tsx"), "ProjectPage"),
});
const releases = createRoute({
  getParentRoute: () => root,
  path: "/releases/$groupId",
  component: lazyRouteComponent(() => import("./releases/releases-page.tsx"), "ReleasesPage"),
});
const plan = createRoute({
  getParentRoute: () => root,
  path: "/plan",
  component: lazyRouteComponent(() => import("./plan-page.tsx"), "PlanPage"),
});
const app = createRoute({
  getParentRoute: () => root,
  path: "/apps/$appId",
  validateSearch: (search: Search): { tab?: string } => text(search, "tab"),
  component: lazyRouteComponent(() => import("./app-page.tsx"), "AppPage"),
});
// Redirects the app URLs of Mesosphere Marathon's UI: #/apps/ID followed by /configuration, /debug, /volumes or a task id.
const legacyView = createRoute({
  getParentRoute: () => root,
  path: "/apps/$appId/$view",
  beforeLoad: ({ params: { appId, view } }) => {
    if (view.includes(".")) throw redirect({ to: "/apps/$appId/instances/$taskId", params: { appId, taskId: view } });
    throw redirect({ to: "/apps/$appId", params: { appId }, search: view === "configuration" ? { tab: view } : {} });
  },
});
const instance = createRoute({
  getParentRoute: () => root,
  path: "/apps/$appId/instances/$taskId",
  validateSearch: (search: Search): { path?: string; agent?: string } => ({ ...text(search, "path"), ...text(search, "agent") }),
  component: lazyRouteComponent(() => import("./instance-page.tsx"), "InstancePage"),
});
const deploymentsRoute = createRoute({
  getParentRoute: () => root,
  path: "/deployments",
  component: lazyRouteComponent(() => import("./deployments-page.tsx"), "DeploymentsPage"),
});
const events = createRoute({
  getParentRoute: () => root,
  path: "/events",
  component: lazyRouteComponent(() => import("./events-page.tsx"), "EventsPage"),
});
const jobs = createRoute({
  getParentRoute: () => root,
  path: "/jobs",
  component: lazyRouteComponent(() => import("./jobs/jobs-page.tsx"), "JobsPage"),
});
const createJob = createRoute({
  getParentRoute: () => root,
  path: "/jobs/create",
  component: lazyRouteComponent(() => import("./jobs/job-editor.tsx"), "CreateJobPage"),
});
const job = createRoute({
  getParentRoute: () => root,
  path: "/jobs/$jobId",
  validateSearch: (search: Search): { tab?: string } => text(search, "tab"),
  component: lazyRouteComponent(() => import("./jobs/job-page.tsx"), "JobPage"),
});
const jobTask = createRoute({
  getParentRoute: () => root,
  path: "/jobs/$jobId/tasks/$taskId",
  validateSearch: (search: Search): { path?: string; agent?: string } => ({ ...text(search, "path"), ...text(search, "agent") }),
  component: lazyRouteComponent(() => import("./jobs/job-task-page.tsx"), "JobTaskPage"),
});
const secrets = createRoute({
  getParentRoute: () => root,
  path: "/secrets",
  validateSearch: (search: Search): { set?: string } => text(search, "set"),
  component: lazyRouteComponent(() => import("./secrets/secrets-page.tsx"), "SecretsPage"),
});
const images = createRoute({
  getParentRoute: () => root,
  path: "/images",
  component: lazyRouteComponent(() => import("./images/images-page.tsx"), "ImagesPage"),
});
const artifacts = createRoute({
  getParentRoute: () => root,
  path: "/artifacts",
  component: lazyRouteComponent(() => import("./artifacts/artifacts-page.tsx"), "ArtifactsPage"),
});
const volumes = createRoute({
  getParentRoute: () => root,
  path: "/volumes",
  validateSearch: (search: Search): { app?: string; state?: VolumeState } => {
    const state = volumeStates.find((known) => known === search["state"]);
    return { ...text(search, "app"), ...(state && { state }) };
  },
  component: lazyRouteComponent(() => import("./volumes/volumes-page.tsx"), "VolumesPage"),
});
const evacuation = createRoute({
  getParentRoute: () => root,
  path: "/evacuations/$agentId",
  // Marathon validates the values in the dry run.
  validateSearch: (search: Search): EvacuationSearch => ({ ...(search as EvacuationSearch), host: text(search, "host").host }),
  component: lazyRouteComponent(() => import("./evacuations/evacuation-page.tsx"), "EvacuationPage"),
});
const cluster = createRoute({
  getParentRoute: () => root,
  path: "/cluster",
  component: lazyRouteComponent(() => import("./cluster/cluster-page.tsx"), "ClusterPage"),
});
const settings = createRoute({
  getParentRoute: () => root,
  path: "/settings",
  component: lazyRouteComponent(() => import("./settings/settings-page.tsx"), "SettingsPage"),
});
const teams = createRoute({
  getParentRoute: () => root,
  path: "/teams",
  component: lazyRouteComponent(() => import("./teams/teams-page.tsx"), "TeamsPage"),
});
const notifications = createRoute({
  getParentRoute: () => root,
  path: "/notifications",
  component: lazyRouteComponent(() => import("./cluster/notifications-page.tsx"), "NotificationsPage"),
});

const access = createRoute({
  getParentRoute: () => root,
  path: "/access",
  component: lazyRouteComponent(() => import("./cluster/access-page.tsx"), "AccessPage"),
});

const jobRoutes = [jobs, createJob, job, jobTask];
const router = createRouter({
  routeTree: root.addChildren([
    ...[home, legacyApps, group, project, releases, create, plan, app, legacyView, instance],
    ...[deploymentsRoute, events, ...jobRoutes, secrets, images, artifacts, volumes, evacuation],
    ...[cluster, teams, settings, notifications, access],
  ]),
  history: createHashHistory(),
  defaultErrorComponent: PageProblem,
  defaultNotFoundComponent: () => <p>{messages.noSuchPage}</p>,
  defaultPreload: "intent",
  scrollRestoration: true,
});

/** Mounts the Marathon UI and shows the page that the URL selects. */
export function start(container: HTMLElement): Promise<void> {
  return mountPage(container, <RouterProvider router={router} />, {
    queries: [apps, queue, projects, deployments, info] as never,
    labels: machines as never,
    load: () => router.load(),
  });
}

function toHome(q?: string): never {
  throw redirect({ to: "/", search: q === undefined ? {} : { q } });
}

function text<Key extends string>(search: Search, key: Key): Partial<Record<Key, string>> {
  const value = search[key];
  return typeof value === "string" ? ({ [key]: value } as Partial<Record<Key, string>>) : {};
}

function Shell(): ReactNode {
  useLiveEvents();
  const brokenSinceMs = useBrokenSince();
  const { data } = useQuery(info);
  const hasClusterApi = data?.marathon_config["cluster_api"] === true;
  useQuery({ ...machines, enabled: hasClusterApi });
  useReadOnly(hasClusterApi);
  const isAdmin = useQuery({ ...whoami, enabled: hasClusterApi }).data?.role === "admin";
  const counts = { applications: useQuery(apps).data?.length, deployments: useQuery(deployments).data?.length };
  return (
    <Frame
      side="services"
      otherUrl={data && ((data.marathon_config["mesos_leader_ui_url"] as string | undefined) ?? null)}
      counts={counts}
      hasClusterApi={hasClusterApi}
      isAdmin={isAdmin}
      isLive={brokenSinceMs === undefined}
      foot={data?.leader !== undefined && <LeaderName address={data.leader} />}
    >
      <StreamBanner sinceMs={brokenSinceMs} />
      <Outlet />
    </Frame>
  );
}

function LeaderName({ address }: { address: string }): ReactNode {
  return (
    <>
      {messages.leader} <span className="mono">{machineName(address.replace(/:\d+$/, ""), address)}</span>
    </>
  );
}
