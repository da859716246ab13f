import type { Schedule } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { Link, getRouteApi } from "@tanstack/react-router";
import { type ReactNode, Suspense, lazy, useState } from "react";
import { MaybeStale } from "../../shared/banner.tsx";
import { Button } from "../../shared/button.tsx";
import { SharingPanel } from "../../shared/diagnosis/sharing-panel.tsx";
import { span } from "../../shared/format.ts";
import { Problem } from "../../shared/problem.tsx";
import { Tabs } from "../../shared/tabs.tsx";
import { isGone } from "../api.ts";
import { marathon } from "../client.ts";
import { CauseDetails } from "../diagnosis/cause-details.tsx";
import { useAction } from "../use-action.ts";
import { JobRuns } from "./job-runs.tsx";
import { type Job, deleteJob, jobQuery, runNow } from "./jobs.ts";
import { messages } from "./messages.ts";

const EditJob = lazy(async () => ({ default: (await import("./job-editor.tsx")).EditJob }));
const PlanDialog = lazy(async () => ({ default: (await import("../../shared/plan-dialog.tsx")).PlanDialog }));
const route = getRouteApi("/jobs/$jobId");

/** The page of one job, with its past and upcoming runs. */
export function JobPage(): ReactNode {
  const { jobId } = route.useParams();
  const { tab = "runs" } = route.useSearch();
  const { data: job, error, dataUpdatedAt } = useQuery(jobQuery(jobId));
  if (isGone(error)) return <Gone jobId={jobId} />;
  const tabs = [
    { key: "runs", text: messages.runs },
    ...(job?.managedBy ? [] : [{ key: "configuration", text: messages.configuration }]),
  ];
  return (
    <>
      <Crumbs />
      <Head jobId={jobId} job={job} />
      <Problem error={error} what={job ? messages.staleData : messages.noResponseFromMarathon} />
      {job && (
        <MaybeStale isOld={error !== null} sinceMs={dataUpdatedAt}>
          <Tabs label={jobId} tabs={tabs} value={tab} />
          {tab === "configuration" && !job.managedBy ? (
            <Suspense>
              <EditJob job={job} />
            </Suspense>
          ) : (
            <>
              <About job={job} nowMs={dataUpdatedAt} />
              <JobRuns job={job} />
            </>
          )}
        </MaybeStale>
      )}
    </>
  );
}

/** The overview of a scheduled app, which has runs instead of instances. */
export function ScheduledOverview({ jobId }: { jobId: string }): ReactNode {
  const { data: job, error, dataUpdatedAt } = useQuery(jobQuery(jobId));
  return (
    <>
      <Problem error={error} />
      {job && <About job={job} nowMs={dataUpdatedAt} />}
      {job && <JobRuns job={job} />}
    </>
  );
}

function Crumbs(): ReactNode {
  return (
    <nav className="crumbs">
      <Link to="/jobs">{messages.jobs}</Link> /
    </nav>
  );
}

function Head({ jobId, job }: { jobId: string; job: Job | undefined }): ReactNode {
  const [isDeleting, setDeleting] = useState(false);
  const run = useAction(() => runNow(jobId));
  return (
    <>
      <div className="bar app-head">
        <h1>{jobId}</h1>
        <span className="push" />
        {job && !job.managedBy && (
          <>
            <Button className="writes" look="quiet" onClick={() => setDeleting(true)}>
              {messages.deleteJob}
            </Button>
            <Link className="btn writes" to="/jobs/$jobId" params={{ jobId }} search={{ tab: "configuration" }}>
              {messages.edit}
            </Link>
          </>
        )}
        {job && (
          <Button className="writes" look="main" isPending={run.isPending} onClick={() => run.run(false)}>
            {messages.runNow}
          </Button>
        )}
      </div>
      <Problem error={run.error} />
      <Suspense>{job && isDeleting && <Delete job={job} close={() => setDeleting(false)} />}</Suspense>
    </>
  );
}

function Delete({ job, close }: { job: Job; close: () => void }): ReactNode {
  const navigate = route.useNavigate();
  const remove = useAction(
    () => deleteJob(job.id),
    () => navigate({ to: "/jobs" }),
  );
  return (
    <PlanDialog
      title={messages.deleteTitle(job.id)}
      confirm={messages.deleteJob}
      isDanger
      isPending={remove.isPending}
      error={remove.error}
      run={() => remove.run(false)}
      close={close}
    >
      <p>{messages.deletePlan}</p>
      {job.activeRuns.length > 0 && <p>{messages.deleteStops(job.activeRuns.length)}</p>}
    </PlanDialog>
  );
}

/** Shows the job's description, its schedules, and the diagnosis of its current or last run. */
function About({ job, nowMs }: { job: Job; nowMs: number }): ReactNode {
  const { data: why } = useQuery({
    queryKey: ["jobs", job.id, "explain"],
    queryFn: ({ signal }) => marathon.jobs.explain(job.id, { signal }),
    // No event reports what the master does for a waiting run.
    refetchInterval: job.activeRuns.length > 0 ? 3000 : false,
  });
  const causes = (why?.causes ?? []).filter(({ kind }) => !omittedCauses.has(kind));
  const settings = [
    ...(job.priority === undefined ? [] : [messages.jobPriority(job.priority)]),
    ...(job.parallelism === undefined ? [] : [messages.tasksPerRun(job.parallelism)]),
    ...(job.gang ? [messages.gang] : []),
    ...(job.timeLimitSeconds === undefined ? [] : [messages.timeLimit(span(job.timeLimitSeconds * 1000))]),
    ...(job.revocable ? [messages.revocable] : []),
  ];
  return (
    <section className="card pad">
      {job.description !== undefined && <p>{job.description}</p>}
      {job.run.app !== undefined && (
        <p>
          {job.managedBy ? messages.definedByApp : messages.usesApp}{" "}
          <Link to="/apps/$appId" params={{ appId: job.run.app }}>
            {job.run.app}
          </Link>
        </p>
      )}
      {settings.length > 0 && <p>{settings.join(" · ")}</p>}
      {job.schedules.map((schedule) => (
        <p key={schedule.id}>
          <span className="mono">{schedule.cron}</span> {schedule.timezone} · <b>{dueText(schedule, nowMs)}</b>
        </p>
      ))}
      {job.dependencies.length > 0 && <p>{messages.afterJobs(job.dependencies.map(({ id }) => id).join(", "))}</p>}
      {job.schedules.length + job.dependencies.length === 0 && <p className="muted">{messages.onDemand}</p>}
      {causes.map((cause) => (
        <CauseDetails key={cause.kind + cause.text} appId={job.id} cause={cause} />
      ))}
      {why?.sharing && <SharingPanel sharing={why.sharing} />}
    </section>
  );
}

/** These causes are left out of the diagnosis, because the page has its own text for them. */
const omittedCauses = new Set(["nothingToLaunch", "noSchedule", "disabled", "notDue", "waitsForJobs"]);

function dueText({ enabled, nextRunAt }: Schedule, nowMs: number): string {
  if (!enabled || nextRunAt === undefined) return messages.disabled;
  return messages.inTime(span(Date.parse(nextRunAt) - nowMs));
}

function Gone({ jobId }: { jobId: string }): ReactNode {
  return (
    <>
      <Crumbs />
      <h1>{jobId}</h1>
      <p className="muted">{messages.noSuchJob}</p>
      <Link className="btn" to="/jobs">
        {messages.allJobs}
      </Link>
    </>
  );
}
