/** What the OpenAPI document says of each route, by `METHOD path` as the table of routes has them. */

/** Schemas that clients send by. */
export type BodyName =
  | "App"
  | "Apps"
  | "Pod"
  | "InstanceIds"
  | "Group"
  | "Definitions"
  | "TaskIds"
  | "Job"
  | "Schedule"
  | "Secret";

export interface DescribedRoute {
  readonly summary: string;
  /** What is sent. */
  readonly body?: BodyName;
  /** Names of `queries`. */
  readonly query?: readonly (keyof typeof queries)[];
  /** The status of success; 200 where it is absent. */
  readonly status?: 201 | 202;
}

export const queries = {
  backup: "file:///FOLDER/FILE that the next leader copies the state to first, beside --backup_location",
  restore: "file:///FOLDER/FILE that the next leader begins with instead of its state, beside --backup_location",
  callbackUrl: "the address, with http:// or https://",
  force: "true: also while another deployment changes the same apps; that one is given up",
  dryRun: "true: nothing is changed, and the answer says what would be",
  partialUpdate: "false: what the body leaves out gets its default. Otherwise it stays as it is",
  embed: "parts that are left out otherwise, such as apps.tasks, group.apps, waitsFor or lastUnusedOffers; may be repeated",
  app: "only this app or pod",
  version: "the stored version to return to, instead of the last healthy one",
  cmd: "only apps whose command has this text",
  id: "only apps whose id has this text",
  label: "only apps whose labels fit this selector, such as team==web",
  status: "running or staging: only such tasks; may be repeated",
  host: "only tasks on this host",
  scale: "true: the app has fewer instances afterwards, and they are not replaced",
  wipe: "true: their data goes with them",
  stopCurrentJobRuns: "true: runs that are under way are ended, too",
  mayCreate: "true: also where there is no such job yet",
} as const;

const changes = ["force", "dryRun"] as const;

export const describedRoutes: Readonly<Record<string, DescribedRoute>> = {
  "GET /ping": { summary: "Whether Marathon answers" },
  "GET /metrics": { summary: "Metrics as JSON" },
  "GET /metrics/prometheus": { summary: "Metrics for Prometheus" },
  "GET /v2/info": { summary: "Version, configuration and framework id" },
  "GET /v2/leader": { summary: "Which Marathon leads" },
  "DELETE /v2/leader": { summary: "Have the leader give up leading", query: ["backup", "restore"] },
  "GET /v2/plugins": { summary: "Plugins: none" },
  "GET /v2/eventSubscriptions": { summary: "Addresses that events are posted to" },
  "POST /v2/eventSubscriptions": { summary: "Have events posted to an address", query: ["callbackUrl"] },
  "DELETE /v2/eventSubscriptions": { summary: "Post no more events to an address", query: ["callbackUrl"] },
  "GET /v2/openapi.json": { summary: "This document" },
  "GET /v2/schemas/app": { summary: "The JSON schema of an app, as Marathon 0.15 had it" },
  "GET /v2/apps": { summary: "All apps", query: ["cmd", "id", "label", "embed"] },
  "POST /v2/apps": { summary: "Create an app", body: "App", query: changes, status: 201 },
  "PUT /v2/apps": { summary: "Create or change several apps", body: "Apps", query: [...changes, "partialUpdate"] },
  "PATCH /v2/apps": { summary: "Change some fields of several apps", body: "Apps", query: changes },
  "POST /v2/apps/*/restart": { summary: "Replace all instances of an app by new ones", query: changes },
  "POST /v2/apps/*/rollback": { summary: "Roll back one app to its last healthy version", query: ["version", "dryRun"] },
  "GET /v2/apps/*/versions": { summary: "List the versions of an app; with embed=history, also their health", query: ["embed"] },
  "GET /v2/apps/*/versions/:": { summary: "An app as it was at a time" },
  "GET /v2/apps/*/tasks": { summary: "The tasks of an app" },
  "DELETE /v2/apps/*/tasks": { summary: "Kill tasks of an app", query: ["host", "scale", "wipe", ...changes] },
  "DELETE /v2/apps/*/tasks/:": { summary: "Kill one task of an app", query: ["scale", "wipe", ...changes] },
  "GET /v2/apps/*/explain": { summary: "Why an app does not run as it should, and what would help" },
  "GET /v2/apps/*": { summary: "One app", query: ["embed"] },
  "PUT /v2/apps/*": { summary: "Create or change an app", body: "App", query: [...changes, "partialUpdate"] },
  "PATCH /v2/apps/*": { summary: "Change some fields of an app", body: "App", query: changes },
  "DELETE /v2/apps/*": { summary: "Delete an app: kill its tasks and destroy its persistent volumes", query: changes },
  "GET /v2/pods": { summary: "All pods" },
  "POST /v2/pods": { summary: "Create a pod", body: "Pod", query: changes, status: 201 },
  "GET /v2/pods/::status": { summary: "How the instances and containers of all pods are" },
  "GET /v2/pods/*::status": { summary: "How the instances and containers of a pod are" },
  "GET /v2/pods/*::versions": { summary: "List the versions of a pod; with embed=history, also their health", query: ["embed"] },
  "GET /v2/pods/*::versions/:": { summary: "A pod as it was at a time" },
  "DELETE /v2/pods/*::instances": { summary: "Kill instances of a pod by their ids", body: "InstanceIds", query: ["wipe"] },
  "DELETE /v2/pods/*::instances/:": { summary: "Kill one instance of a pod", query: ["wipe"] },
  "POST /v2/pods/*/restart": { summary: "Replace all instances of a pod", query: changes },
  "POST /v2/pods/*/rollback": { summary: "Roll back one pod to its last healthy version", query: ["version", "dryRun"] },
  "GET /v2/pods/*": { summary: "One pod" },
  "PUT /v2/pods/*": { summary: "Create a pod, or replace its definition", body: "Pod", query: changes },
  "DELETE /v2/pods/*": {
    summary: "Delete a pod: kill its instances and destroy its persistent volumes",
    query: changes,
    status: 202,
  },
  "GET /v2/tasks": { summary: "All tasks", query: ["status"] },
  "POST /v2/tasks/delete": { summary: "Kill tasks by their ids", body: "TaskIds", query: ["scale", "wipe", ...changes] },
  "GET /v2/groups": { summary: "The root group, with all groups and apps", query: ["embed"] },
  "POST /v2/groups": { summary: "Create a group", body: "Group", query: changes, status: 201 },
  "PUT /v2/groups": { summary: "Change the root group: what is not in it is removed", body: "Group", query: changes },
  "DELETE /v2/groups": { summary: "Delete all groups, apps and pods, and destroy their persistent volumes", query: changes },
  "GET /v2/groups/versions": { summary: "When the root group was changed" },
  "GET /v2/groups/versions/:": { summary: "The root group as it was at a time" },
  "GET /v2/groups/*/versions": { summary: "When a group was changed" },
  "GET /v2/groups/*/versions/:": { summary: "A group as it was at a time" },
  "GET /v2/groups/apps": { summary: "All apps", query: ["embed"] },
  "GET /v2/groups/*/apps": { summary: "The apps in and below a group", query: ["embed"] },
  "GET /v2/groups/*": { summary: "One group", query: ["embed"] },
  "POST /v2/groups/*": { summary: "Create a group in another", body: "Group", query: changes, status: 201 },
  "PUT /v2/groups/*": { summary: "Create or change a group: what is not in it is removed", body: "Group", query: changes },
  "PATCH /v2/groups/*": { summary: "Change the apps of a group that are named", body: "Group", query: changes },
  "DELETE /v2/groups/*": {
    summary: "Delete a group with its apps and pods, and destroy their persistent volumes",
    query: changes,
  },
  "POST /v2/apply": {
    summary: "Create or replace several apps, pods and groups, all or none",
    body: "Definitions",
    query: changes,
  },
  "GET /v2/deployments": { summary: "Deployments that are under way", query: ["embed"] },
  "DELETE /v2/deployments/:": { summary: "Roll back a deployment; with force, cancel it without a rollback", query: changes },
  "POST /v2/deployments/:/promote": { summary: "Promote the canaries of one app, or of the current step", query: ["app"] },
  "GET /v2/secrets": { summary: "The names of all secrets, and what uses them: no values" },
  "PUT /v2/secrets/*": { summary: "Set a secret, or change it for tasks that start later", body: "Secret" },
  "DELETE /v2/secrets/*": { summary: "Remove a secret; with force also one that apps or jobs use", query: ["force"] },
  "GET /v2/volumes": { summary: "List persistent volumes with their owner, agent, size and state", query: ["app"] },
  "DELETE /v2/volumes/:": { summary: "Destroy a persistent volume that is not in use", query: ["dryRun"], status: 202 },
  "GET /v2/queue": { summary: "What is to be launched, and what it waits for", query: ["embed"] },
  "GET /info": { summary: "Version and configuration, for Metronome clients" },
  "GET /leader": { summary: "The address of the leader, for Metronome clients" },
  "GET /v1/metrics": { summary: "Metrics as JSON, for Metronome clients" },
  "GET /v1/jobs": { summary: "All jobs", query: ["embed"] },
  "POST /v1/jobs": { summary: "Create a job", body: "Job", query: ["dryRun"], status: 201 },
  "GET /v1/jobs/:": { summary: "One job", query: ["embed"] },
  "PUT /v1/jobs/:": { summary: "Change a job, but for its schedules", body: "Job", query: ["dryRun"] },
  "DELETE /v1/jobs/:": { summary: "Remove a job with its history", query: ["stopCurrentJobRuns"] },
  "GET /v1/jobs/:/schedules": { summary: "The schedules of a job" },
  "POST /v1/jobs/:/schedules": { summary: "Give a job another schedule", body: "Schedule", status: 201 },
  "GET /v1/jobs/:/schedules/:": { summary: "One schedule" },
  "PUT /v1/jobs/:/schedules/:": { summary: "Change a schedule", body: "Schedule" },
  "DELETE /v1/jobs/:/schedules/:": { summary: "Remove a schedule" },
  "GET /v1/jobs/:/runs": { summary: "The runs of a job that are under way" },
  "POST /v1/jobs/:/runs": { summary: "Run a job now", status: 201 },
  "GET /v1/jobs/:/runs/:": { summary: "A run that is under way" },
  "POST /v1/jobs/:/runs/:/actions/stop": { summary: "End a run" },
  "GET /v1/jobs/:/explain": { summary: "Why a job waits or has failed, and what starts its next run" },
  "GET /v1/queue": { summary: "Runs of jobs that wait for a place" },
  "POST /v0/scheduled-jobs": { summary: "Create a job with its schedules", body: "Job", query: ["dryRun"], status: 201 },
  "PUT /v0/scheduled-jobs/:": { summary: "Change a job with its schedules", body: "Job", query: ["dryRun", "mayCreate"] },
  "DELETE /v2/queue/*/delay": { summary: "Launch an app again without waiting for its backoff" },
};
