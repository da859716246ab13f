import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { jobEditing } from "../change.ts";
import { DefinitionEditor } from "../definition-editor.tsx";
import { editableJob } from "../edited-definition.ts";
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
      first={editableJob(job)}
      form={jobForm}
      title={job.id}
      isNew={false}
      changeOf={(body, base) => jobEditing(job.id, body, base)}
      hint={messages.jobHint}
    />
  );
}
