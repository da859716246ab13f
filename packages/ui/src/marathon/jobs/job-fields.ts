import { type Draft, environment, type Form, type FormField, map, number, set, text } from "../form-fields.ts";

/** A schedule requires an id, so a new one is named "default". */
const cron: FormField = {
  ...text("cron", "/schedules/0/cron"),
  write: (job, typed) => {
    if (typed === "") return withSchedule(job, undefined);
    return withSchedule(job, { id: "default", ...scheduleOf(job), cron: typed });
  },
};

const timezone: FormField = {
  ...text("timezone", "/schedules/0/timezone"),
  write: (job, typed) => withSchedule(job, { ...scheduleOf(job), timezone: typed === "" ? undefined : typed }),
};

function scheduleOf({ schedules }: Draft): Draft | undefined {
  return Array.isArray(schedules) ? (schedules[0] as Draft | undefined) : undefined;
}

/** Replaces the first schedule and keeps the others. */
function withSchedule(job: Draft, schedule: Draft | undefined): Draft {
  const others = Array.isArray(job["schedules"]) ? job["schedules"].slice(1) : [];
  return { ...job, schedules: [...(schedule ? [schedule] : []), ...others] };
}

function flag(key: string): FormField {
  const path = `/${key}`;
  return {
    key,
    kind: "flag",
    path,
    read: (job) => (job[key] === true ? "set" : ""),
    write: (job, typed) => set(job, path, typed === "" ? undefined : true),
  };
}

/** The form fields of a job, analogous to those of an app. */
const jobFields = {
  basics: [
    { ...text("id", "/id"), hint: "shop.report" },
    { ...text("cmd", "/run/cmd"), hint: "make report" },
    text("image", "/run/docker/image"),
    cron,
    timezone,
  ],
  amounts: [
    number("cpus", "/run/cpus"),
    number("mem", "/run/mem"),
    number("disk", "/run/disk"),
    number("parallelism"),
    number("priority"),
  ],
  rest: [flag("gang"), flag("revocable"), environment("/run/env", "/run/secrets"), map("labels")],
};

export const jobForm: Form = { partsOf: () => [jobFields] };
