import type { Project } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { Ago } from "../../shared/ago.tsx";
import { Banner, MaybeStale } from "../../shared/banner.tsx";
import { DataTable } from "../../shared/data-table.tsx";
import { locale } from "../../shared/language.ts";
import { Name } from "../../shared/name.tsx";
import { Problem } from "../../shared/problem.tsx";
import { Tabs } from "../../shared/tabs.tsx";
import { projects } from "../api.ts";
import { appColumns } from "../app-columns.tsx";
import type { AppRow } from "../app-rows.ts";
import { useMeasured, useRows } from "../apps-page.tsx";
import { messages } from "../messages.ts";
import { releaseMessages } from "../releases/messages.ts";
import { releasesOf } from "../releases/releases-link.tsx";
import { ReleaseList, RollbackButton } from "../releases/releases-page.tsx";
import { type Selection, volumeColumns } from "../volumes/volume-columns.tsx";
import { volumes } from "../volumes/volumes.ts";
import { LogSearch } from "./log-search.tsx";
import { projectMessages as texts } from "./messages.ts";
import { ProjectAddresses, StopButton } from "./project-list.tsx";
import { ProjectRecord } from "./project-record.tsx";
import { ProjectState, revisionText } from "./project-table.tsx";
import { Variables } from "./variables.tsx";

const VolumeDialog = lazy(async () => ({ default: (await import("../volumes/volume-dialogs.tsx")).VolumeDialog }));
const route = getRouteApi("/projects/$projectId");
const serviceColumns = appColumns(() => {});

export function ProjectPage(): ReactNode {
  const [{ projectId: id }, { tab = "overview" }] = [route.useParams(), route.useSearch()];
  const { data, error, dataUpdatedAt } = useQuery(projects);
  const project = data?.find((one) => one.id === id);
  const rows = useRows().flatMap((row) => (row.prefix === `${id}/` ? { ...row, prefix: "" } : []));
  const tabs = [
    { key: "overview", text: messages.overview },
    { key: "logs", text: messages.logs },
    { key: "releases", text: releaseMessages.releases },
    { key: "variables", text: texts.variables },
  ];
  return (
    <>
      <nav className="crumbs">
        <Link to="/">{messages.applications}</Link> /
      </nav>
      <div className="bar app-head">
        <h1>
          <Name text={id} />
        </h1>
        {project && <ProjectState project={project} rows={rows} />}
        {project?.protection && <span className="muted">{texts.protected}</span>}
        {project && project.services.length > 0 && (
          <div className="buttons">
            {project.stopped.length > 0 && <StopButton id={id} action="start" />}
            {(project.stopped.length === 0 || rows.some(({ running }) => running > 0)) && <StopButton id={id} action="stop" />}
            <RollbackButton groupId={id} />
          </div>
        )}
      </div>
      <Problem error={error} what={data ? messages.staleData : messages.noResponseFromMarathon} />
      {data && !project && <Banner>{texts.absent}</Banner>}
      {project?.expiresAt && <Banner>{texts.expiry(new Date(project.expiresAt).toLocaleString(locale))}</Banner>}
      <Tabs label={id} tabs={tabs} value={tab} />
      {tab === "overview" && project && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <Overview project={project} services={rows} />
        </MaybeStale>
      )}
      {tab === "logs" && <LogSearch key={id} app={id} />}
      {tab === "releases" && <ReleaseList groupId={id} />}
      {tab === "variables" && <Variables id={id} />}
    </>
  );
}

function Overview({ project, services }: { project: Project; services: readonly AppRow[] }): ReactNode {
  const { id, release: newest } = project;
  const { rows, usageNote } = useMeasured(services);
  const current = (useQuery(releasesOf(id)).data?.releases ?? [newest]).find((one) => one?.outcome === "succeeded");
  const stored = useQuery(volumes(id));
  const [selected, select] = useState<Selection>();
  const columns = volumeColumns(new Set(project.services), select).flatMap((column) =>
    column.key === "owner" || column.key === "id"
      ? []
      : {
          ...column,
          isOptional: !["path", "backup", "state"].includes(column.key),
          ...(column.key === "path" && { width: "30%" }),
        },
  );
  return (
    <>
      {newest?.outcome === "failed" && (
        <Banner isBad>
          {texts.lastFailed(newest.number)} {withMachineNames(newest.reason ?? "")}
        </Banner>
      )}
      <div className="card pad project-facts">
        {current && (
          <span>
            <b>{texts.running(current.number)}</b> <span className="mono">{revisionText(current)}</span>{" "}
            <span className="muted">
              {current.principal} <Ago atMs={Date.parse(current.version)} />
            </span>
          </span>
        )}
        <ProjectAddresses project={project} />
      </div>
      <section className="projects">
        <h2>{texts.services}</h2>
        <DataTable label={texts.services} rows={rows} columns={serviceColumns} rowKey={(row) => row.id} empty="" isFiltered />
        {usageNote}
      </section>
      <Problem error={stored.error} isQuiet />
      {stored.data && stored.data.length > 0 && (
        <section className="volumes">
          <h2>{messages.volumes}</h2>
          <DataTable label={messages.volumes} rows={stored.data} columns={columns} rowKey={(one) => one.id} empty="" isFiltered />
        </section>
      )}
      <ProjectRecord project={project} />
      <Suspense>{selected && <VolumeDialog {...selected} close={() => select(undefined)} />}</Suspense>
    </>
  );
}
