/** The problems that need an operator, and the channels that receive messages about them. */
import { array, boolean, enumOf, type Infer, integer, number, object, record, string } from "./schema.ts";

export const noticeListSchema = object(
  {
    notices: array(
      object(
        {
          kind: string("The kind of problem, such as `crashing` or `jobFailed`."),
          id: string("The ID of the app, pod, job, group or volume."),
          count: integer("The restarts, instances, percentage, release number or days that the kind refers to."),
          path: string("For `dataOutsideVolumes`, the directory in the container.").optional(),
          sinceMs: number("When the problem began, if that is known.").optional(),
          untilMs: number("When a past failure stops being listed.").optional(),
          user: string("The Unix user of the tasks.").optional(),
          cause: string("The cause in English, for the kinds that `explain` does not cover.").optional(),
        },
        "A problem.",
      ),
      "The problems, most severe first.",
    ),
    releases: array(
      object(
        {
          id: string("The ID of the group."),
          number: integer("The number of the release."),
          principal: string("Who made it.").optional(),
          commit: string("The hash of its commit.").optional(),
          untilMs: number("When it stops being listed."),
        },
        "A release.",
      ),
      "The last 20 releases that have succeeded within ten minutes.",
    ).optional(),
    omitted: integer("The number of further problems."),
    unsettled: array(string(), "The apps and pods that run no instance yet, or whose state is unknown.").optional(),
    leadsMs: number("How long this Marathon has led. A new leader needs some time to find all problems again."),
    appsByAgent: record(array(string()), "The apps and pods that have an instance on each of the requested agents."),
  },
  "The apps, pods and jobs that need an operator.",
).named("NoticeList");
export type NoticeList = Infer<typeof noticeListSchema>;

export const problemSchema = object(
  {
    key: string("Identifies the problem for as long as it lasts."),
    kind: string("The kind of a notice of Marathon, or the code of a warning of the cluster."),
    subject: string("The ID of the app, job, group or volume, or the name of the machine or channel.").optional(),
    team: string("The team that the subject belongs to.").optional(),
    title: string("What is wrong, in one line."),
    cause: string("Why.").optional(),
    fix: string("What to do.").optional(),
    page: string("The path of the page in the web UI."),
    apps: array(string(), "The apps and pods that had instances on a missing machine.").optional(),
    untilMs: number("When a past failure stops being listed.").optional(),
  },
  "A problem that needs an operator.",
);
export type Problem = Infer<typeof problemSchema>;

export const channelFormats = ["json", "slack", "mail", "heartbeat"] as const;
const format = enumOf(channelFormats, "`json` is a signed webhook. `heartbeat` gets a request every minute, and no messages.");
const team = string("The team whose problems the channel receives. Without it, the channel receives all problems.").optional();

const releases = boolean("Whether the channel also gets a message about each successful release.").optional();

export const channelSchema = object(
  {
    name: string("The name of the channel."),
    format,
    team,
    releases,
    target: string("The server or the recipients. The URL is never returned, because it is a credential."),
    createdBy: string("The principal that added the channel."),
    createdAtMs: integer("When the channel was added."),
    failure: object(
      { sinceMs: integer("When the first delivery failed."), error: string("Why it failed.") },
      "Present until a delivery succeeds again.",
    ).optional(),
  },
  "A destination of notifications.",
);
export type Channel = Infer<typeof channelSchema>;

export const channelRequestSchema = object(
  {
    url: string("An http or https URL, or `smtp[s]://USER:PASSWORD@HOST:PORT?from=ADDRESS&to=ADDRESS`.").max(1_000),
    name: string("The default is made from the team and the format.").max(64).optional(),
    format: format.optional(),
    team,
    releases,
  },
  "A new channel. The default format follows from the URL, and the default team of a deployer is its own.",
);
export type ChannelRequest = Infer<typeof channelRequestSchema>;

const params = { name: "The name of the channel." };

export const notificationOperations = {
  listProblems: {
    method: "GET",
    path: "/problems",
    access: "principal",
    summary: "List the problems of machines and of the cluster for which notifications are sent",
    response: object({ problems: array(problemSchema, "The problems.") }, "The problems at the last check."),
  },
  getProblemMetrics: {
    method: "GET",
    path: "/metrics",
    access: "principal",
    summary: "Get the same problems as Prometheus metrics",
    response: string("The metrics in Prometheus's text format."),
  },
  listChannels: {
    method: "GET",
    path: "/channels",
    access: "principal",
    summary: "List the notification channels that the caller may change",
    response: object({ channels: array(channelSchema, "The channels.") }, "The channels."),
  },
  addChannel: {
    method: "POST",
    path: "/channels",
    access: "principal",
    summary: "Add a notification channel; only for administrators and the deployers of its team",
    body: channelRequestSchema,
    response: channelSchema.extend({ secret: string("The key of a webhook's signatures. It is returned only once.").optional() }),
    status: 201,
    errors: ["alreadyExists", "notFound"],
  },
  testChannel: {
    method: "POST",
    path: "/channels/{name}/test",
    access: "principal",
    summary: "Send a test message; only for administrators and the deployers of the channel's team",
    params,
    response: object(
      { isDelivered: boolean("Whether the server accepted the message."), error: string("Why it did not.").optional() },
      "The result.",
    ),
    errors: ["notFound"],
  },
  removeChannel: {
    method: "DELETE",
    path: "/channels/{name}",
    access: "principal",
    summary: "Remove a notification channel; only for administrators and the deployers of its team",
    params,
    errors: ["notFound"],
  },
} as const;
