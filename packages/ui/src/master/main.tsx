import { machineName } from "@mesolite/client";
import {
  type AnyRoute,
  createHashHistory,
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  Outlet,
  type RouteComponent,
  RouterProvider,
} from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Ago } from "../shared/ago.tsx";
import { Banner, StreamBanner } from "../shared/banner.tsx";
import { Frame } from "../shared/frame.tsx";
import { mountPage } from "../shared/page.tsx";
import { PageProblem } from "../shared/problem.tsx";
import { messages as shared } from "../shared/messages.ts";
import type { Cluster } from "./cluster/cluster.ts";
import { marathonOf } from "./cluster/marathon-of.ts";
import { useCluster } from "./cluster/use-cluster.ts";
import { OverviewPage } from "./overview-page.tsx";
import { messages } from "./messages.ts";

const root = createRootRoute({ component: Shell });
const page = (path: string, component: RouteComponent): AnyRoute => createRoute({ getParentRoute: () => root, path, component });
const files = () => import("./sandbox-page.tsx");
const executor = "/agents/$agentId/frameworks/$frameworkId/executors/$executorId";

const router = createRouter({
  routeTree: root.addChildren([
    page("/", OverviewPage),
    page(
      "/agents",
      lazyRouteComponent(() => import("./agents-page.tsx"), "AgentsPage"),
    ),
    page(
      "/agents/$agentId",
      lazyRouteComponent(() => import("./agent-page.tsx"), "AgentPage"),
    ),
    page(
      "/frameworks",
      lazyRouteComponent(() => import("./frameworks-page.tsx"), "FrameworksPage"),
    ),
    page(
      "/frameworks/$frameworkId",
      lazyRouteComponent(() => import("./framework-page.tsx"), "FrameworkPage"),
    ),
    page(
      "/tasks",
      lazyRouteComponent(() => import("./tasks-page.tsx"), "TasksPage"),
    ),
    page(
      "/roles",
      lazyRouteComponent(() => import("./roles-page.tsx"), "RolesPage"),
    ),
    page(
      "/usage",
      lazyRouteComponent(() => import("./usage-report/usage-page.tsx"), "UsagePage"),
    ),
    page(
      "/offers",
      lazyRouteComponent(() => import("./offers-page.tsx"), "OffersPage"),
    ),
    page(
      "/events",
      lazyRouteComponent(() => import("./events-page.tsx"), "EventsPage"),
    ),
    page(
      "/maintenance",
      lazyRouteComponent(() => import("./maintenance-page.tsx"), "MaintenancePage"),
    ),
    page(executor, lazyRouteComponent(files, "SandboxPage")),
    // URLs of the Apache Mesos web UI.
    page(`${executor}/browse`, lazyRouteComponent(files, "SandboxPage")),
    page(`${executor}/tasks/$taskId/browse`, lazyRouteComponent(files, "SandboxPage")),
    page("/agents/$agentId/browse", lazyRouteComponent(files, "OldFilePage")),
    page(
      "/agents/$agentId/frameworks/$frameworkId",
      lazyRouteComponent(() => import("./framework-page.tsx"), "FrameworkPage"),
    ),
  ]),
  history: createHashHistory(),
  defaultErrorComponent: PageProblem,
  defaultNotFoundComponent: () => <p>{shared.noSuchPage}</p>,
});

/** Mounts the master UI and shows the page that the URL selects. */
export function start(container: HTMLElement): Promise<void> {
  return mountPage(container, <RouterProvider router={router} />);
}

function Shell(): ReactNode {
  const { cluster, connection } = useCluster();
  const isLost = connection.kind === "lost";
  return (
    <Frame
      side="cluster"
      otherUrl={marathonOf(cluster)?.webUi ?? (cluster.isComplete ? null : undefined)}
      counts={countsOf(cluster)}
      isLive={connection.kind === "live"}
      foot={
        cluster.about && (
          <>
            {shared.leader}{" "}
            <span className="mono">{machineName(cluster.about.leader.replace(/:\d+$/, ""), cluster.about.leader)}</span>
          </>
        )
      }
    >
      {isLost && (
        <Banner isBad>
          <span>{messages.lostMaster}</span>
          <span className="muted">
            <Ago atMs={connection.sinceMs} />
          </span>
        </Banner>
      )}
      {connection.kind === "polling" && <StreamBanner sinceMs={connection.sinceMs} />}
      <div className={isLost ? "aged" : undefined}>
        <Outlet />
      </div>
    </Frame>
  );
}

function countsOf({ agents, frameworks, tasks, offers, isComplete }: Cluster): Readonly<Record<string, number>> {
  if (!isComplete) return {};
  return {
    agents: agents.size,
    frameworks: [...frameworks.values()].filter(({ state }) => state !== "completed").length,
    tasks: tasks.size - tasks.ended,
    offers: offers.size,
  };
}
