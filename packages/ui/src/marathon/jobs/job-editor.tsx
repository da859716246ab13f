import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { DefinitionEditor } from "../definition-editor.tsx";
import { jobForm } from "./job-fields.ts";
import type { Job } from "./jobs.ts";
import { messages } from "./messages.ts";

const empty = { id: "", run: { cmd: "", cpus: 0.1, mem: 64, disk: 0 }, schedules: [] };

/** Creates a job from a form or from JSON. */
export function CreateJobPage(): ReactNode {
  return (
    <>
      <nav className="crumbs">
        <Link to="/jobs">{messages.jobs}</Link> /
      </nav>
      <DefinitionEditor
        heading={messages.newJob}
        first={empty}
        form={jobForm}
        isNew
        changeOf={(body) => ({ method: "POST", path: "../v1/jobs", body })}
        hint={messages.jobHint}
      />
    </>
  );
}

/** Shows and edits the definition of an existing job. */
export function EditJob({ job }: { job: Job }): ReactNode {
  return (
    <DefinitionEditor
      first={writable(job)}
      form={jobForm}
      title={job.id}
      isNew={false}
      changeOf={(body) => ({ method: "PUT", path: `../v0/scheduled-jobs/${job.id}`, body })}
      hint={messages.jobHint}
    />
  );
}

/** Removes the read-only fields. */
function writable({ activeRuns: _runs, history: _history, schedules, ...definition }: Job): Record<string, unknown> {
  const {
    lastSkipped: _skipped,
    isOneOff: _isOneOff,
    ...rest
  } = definition as typeof definition & { readonly lastSkipped?: unknown };
  return { ...rest, schedules: schedules.map(({ nextRunAt: _next, ...schedule }) => schedule) };
}
