/** The changes to the notification channels. */
import type { Channel, ClusterWarning, Whoami } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState } from "../cluster-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { mayActForTeam, teamsOf } from "../team-groups.ts";
import type { ChannelRecord, NotificationState, QuorumDuty } from "./notification-state.ts";

/** The channels must fit into the cluster state, and one team must not use up all of them. */
const limits = { ofAllTeams: 50, perOwner: 5 };
/** These agent machines receive the cluster's channels, so that they can report the loss of all masters. */
const reportingAgents = 2;

export function notificationsOf({ notifications }: ClusterState): NotificationState {
  return notifications ?? { channels: [], incidents: [] };
}

export function publicChannel({ name, format, team, releases, target, createdBy, createdAtMs, failure }: ChannelRecord): Channel {
  return { name, format, team, releases, target, createdBy, createdAtMs, failure };
}

export function channelsFor(state: ClusterState, caller: Whoami): ChannelRecord[] {
  return notificationsOf(state).channels.filter(({ team }) => mayActForTeam(caller, team));
}

/** @param channel an empty name is replaced with a free one */
export function addChannel(state: ClusterState, channel: ChannelRecord): Result<ClusterState, Refusal> {
  const { channels } = notificationsOf(state);
  const { team, format } = channel;
  const isTaken = (name: string): boolean => channels.some((one) => one.name === name);
  const stem = `${team ?? "cluster"}-${format}`;
  let name = channel.name || stem;
  for (let i = 2; channel.name === "" && isTaken(name); i++) name = `${stem}-${i}`;
  if (team !== undefined && !teamsOf(state).some((one) => one.name === team))
    return refuse("notFound", "The team does not exist. `mesolite team list` shows all teams, and `mesolite team add` adds one");
  if (!/^[a-z\d][\w.-]*$/i.test(name))
    return refuse("invalidField", "A channel's name consists of letters, digits and the characters . _ -");
  if (isTaken(name)) return refuse("alreadyExists", `The channel ${name} already exists. Choose another name`);
  const siblings = channels.filter((one) => one.team === team);
  const same = siblings.find(({ url }) => url === channel.url);
  if (same) return refuse("alreadyExists", `The channel ${same.name} already has this URL`);
  if (
    siblings.length >= limits.perOwner ||
    (team !== undefined && channels.filter((one) => one.team).length >= limits.ofAllTeams)
  )
    return refuse(
      "limitReached",
      `The cluster and each team can have ${limits.perOwner} channels, and all teams together ${limits.ofAllTeams}. Remove one first`,
    );
  return ok(withChannels(state, [...channels, { ...channel, name }]));
}

export function withoutChannels(state: ClusterState, isRemoved: (channel: ChannelRecord) => boolean): ClusterState {
  const { channels } = notificationsOf(state);
  return channels.some(isRemoved)
    ? withChannels(
        state,
        channels.filter((one) => !isRemoved(one)),
      )
    : state;
}

/** Only the first of consecutive failures changes the state. @param error undefined after a successful delivery */
export function withDeliveryResult(state: ClusterState, id: string, error: string | undefined, nowMs: number): ClusterState {
  const { channels } = notificationsOf(state);
  const channel = channels.find((one) => one.id === id);
  if (!channel || (channel.failure === undefined) === (error === undefined)) return state;
  const failure = error === undefined ? undefined : { sinceMs: nowMs, error };
  return withChannels(
    state,
    channels.map((one) => (one === channel ? { ...one, failure } : one)),
  );
}

/** Viewers can read the status, so the text has neither the target nor the error. */
export function channelWarnings(state: ClusterState): ClusterWarning[] {
  return notificationsOf(state)
    .channels.filter(({ failure }) => failure)
    .map(({ name, team }) => ({
      code: "channelFailing",
      team,
      text: `Notifications cannot be delivered to the channel ${name}. Run \`mesolite notify test ${name}\``,
    }));
}

/** @param decode decrypts a stored value */
export function quorumDutyOf(state: ClusterState, machineId: string, decode: (value: string) => string): QuorumDuty | undefined {
  const channels = notificationsOf(state).channels.filter(({ team, format }) => team === undefined && format !== "heartbeat");
  if (channels.length === 0) return undefined;
  const ofRole = (role: string) => state.machines.filter((one) => one.role === role && one.state === "member");
  const order = [...ofRole("master"), ...ofRole("agent").slice(0, reportingAgents)];
  const index = order.findIndex(({ id }) => id === machineId);
  if (index === -1) return undefined;
  return {
    channels: channels.map((one) => decodedChannel(one, decode)),
    ahead: order.slice(0, index).map(({ ip, ports }) => ({ ip, port: ports.cluster })),
  };
}

export function decodedChannel(channel: ChannelRecord, decode: (value: string) => string): ChannelRecord {
  return { ...channel, url: decode(channel.url), secret: decode(channel.secret) };
}

function withChannels(state: ClusterState, channels: readonly ChannelRecord[]): ClusterState {
  return { ...state, notifications: { channels, incidents: channels.length === 0 ? [] : notificationsOf(state).incidents } };
}
