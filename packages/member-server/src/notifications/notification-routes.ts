import { randomBytes } from "node:crypto";
import { channelRequestSchema } from "@mesolite/api";
import { must, ok, oneLine } from "@mesolite/base";
import { prometheusLabelValue, prometheusType } from "@mesolite/http-api";
import {
  addChannel,
  type ChannelRecord,
  channelsFor,
  notificationsOf,
  publicChannel,
  visibleTo,
  withoutChannels,
} from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import { accessChanger } from "../http/access-changer.ts";
import { type Caller, chosenTeam, readJsonBody, type Routes } from "../http/route.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { encryptValue } from "../settings/encrypted-values.ts";
import { hostOfUrl, parseChannelUrl } from "./channel-url.ts";
import { InternalAddressError, resolveDestination } from "./destination.ts";
import type { Notifier } from "./notifier.ts";
import { secretPrefix } from "./send-message.ts";

interface NotificationContext extends MasterContext {
  readonly notifier: Notifier;
  readonly audit: AuditLog;
  /** The principals whose request is waiting for a channel's server or name. */
  readonly waiting: Set<string>;
}

export const notificationRoutes = {
  listProblems: async (_request, caller, { notifier }) =>
    jsonResponse({ problems: visibleTo(caller, await notifier.problems()) }),

  async getProblemMetrics(_request, caller, { notifier }) {
    const lines = visibleTo(caller, await notifier.problems()).map(
      ({ kind, subject = "" }) => `mesolite_problem{kind="${kind}",id="${prometheusLabelValue(subject)}"} 1\n`,
    );
    return { status: 200, contentType: prometheusType, body: `# TYPE mesolite_problem gauge\n${lines.join("")}` };
  },

  listChannels: async (_request, caller, { store }) =>
    jsonResponse({ channels: channelsFor(await store.read(), caller).map(publicChannel) }),

  async addChannel(request, caller, context) {
    const { keys, notifier, audit } = context;
    const change = accessChanger(request, context);
    const body = await readJsonBody(request, channelRequestSchema);
    const team = chosenTeam(caller, body.team, "channel");
    const { url, format, target } = parseChannelUrl(body);
    if (team !== undefined)
      await oneAtATime(context, caller, async () =>
        resolveDestination(hostOfUrl(url), await notifier.blockedAddresses()).catch((error: unknown) => {
          if (error instanceof InternalAddressError) throw new ClusterError("invalidField", error.message);
        }),
      );
    const [id, secret] = [randomBytes(4).toString("hex"), secretPrefix + randomBytes(24).toString("base64")];
    const secrets = { url: encryptValue(keys, url.href), secret: encryptValue(keys, secret) };
    const record = {
      id,
      name: body.name ?? "",
      format,
      team,
      releases: body.releases,
      target,
      createdBy: caller.principal,
      createdAtMs: Date.now(),
      ...secrets,
    };
    const { channels } = notificationsOf(await change((state) => addChannel(state, record)));
    const channel = publicChannel(
      must(
        channels.find((one) => one.id === id),
        "the new channel",
      ),
    );
    audit.recordSubjects(request.raw, [channel.name]);
    return jsonResponse({ ...channel, ...(format === "json" && { secret }) }, 201);
  },

  async testChannel({ params: { name = "" } }, caller, context) {
    const error = await oneAtATime(context, caller, async () => context.notifier.test(await channelNamed(context, caller, name)));
    return jsonResponse({ isDelivered: error === undefined, error });
  },

  async removeChannel({ params: { name = "" } }, caller, context) {
    const { id } = await channelNamed(context, caller, name);
    await context.store.change((state) => ok(withoutChannels(state, (one) => one.id === id)));
    return { status: 204 };
  },
} satisfies Routes<NotificationContext>;

async function channelNamed({ store }: MasterContext, caller: Caller, name: string): Promise<ChannelRecord> {
  const channel = channelsFor(await store.read(), caller).find((one) => one.name === name);
  if (channel) return channel;
  throw new ClusterError("notFound", `You have no channel named ${oneLine(name, 100)}. \`mesolite notify list\` shows yours`);
}

async function oneAtATime<T>({ waiting }: NotificationContext, { principal }: Caller, work: () => Promise<T>): Promise<T> {
  if (waiting.has(principal))
    throw new ClusterError("tooManyRequests", "Your previous request about a channel has not finished. Retry later");
  waiting.add(principal);
  return work().finally(() => waiting.delete(principal));
}
