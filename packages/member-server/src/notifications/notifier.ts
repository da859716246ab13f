/** Sends the notifications. One master at a time does this, and records each delivery in the cluster state. */
import type { BlockList } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ClusterStatus, Explanation, NoticeList, Problem } from "@mesolite/api";
import { ok } from "@mesolite/base";
import { setMachines, withMachineNames } from "@mesolite/client";
import {
  advanceIncidents,
  type ChannelRecord,
  clusterProblems,
  type ClusterState,
  decodedChannel,
  dueEvent,
  type Incident,
  type Message,
  messageOf,
  networkOf,
  noticeProblems,
  notificationsOf,
  type PendingChanges,
  type ProblemSurvey,
  releaseNews,
  settingsOf,
  storageProblem,
  teamsOf,
  topicOf,
  webUrlOf,
  withDelivery,
  withDeliveryResult,
  withExplanation,
} from "@mesolite/membership";
import { operatorFlag } from "../components/operator-flags.ts";
import { sharedStatus } from "../http/status-routes.ts";
import { adoptedAgent } from "../machine/adopted-agent.ts";
import { decodeValue } from "../settings/encrypted-values.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";
import { readRoles } from "../teams/team-status.ts";
import { ChannelSenders } from "./channel-senders.ts";
import { internalAddresses } from "./destination.ts";
import { sendMessage } from "./send-message.ts";

const timeoutMs = 4_000;
const heartbeatMs = 60_000;
/** The age of a status that is still good enough for the web UI and for metrics. */
const recentMs = 10_000;

export class Notifier {
  readonly #context: SettingsContext;
  readonly #senders = new ChannelSenders();
  #pending: PendingChanges = new Map();
  #status: { readonly atMs: number; readonly value: ClusterStatus } | undefined;
  /** By machine, because Marathon forgets an instance once it is replaced. */
  #appsOfMissing = new Map<string, readonly string[]>();
  #heartbeatAtMs = -Infinity;
  /** By channel, the changes for deliveries that ZooKeeper has not stored yet. Sending again would repeat the message. */
  readonly #unrecorded = new Map<string, (state: ClusterState) => ClusterState>();
  #isSender = false;

  constructor(context: SettingsContext) {
    this.#context = context;
  }

  /** A check contacts every machine. */
  get intervalMs(): number {
    return (this.#isSender && this.#pending.size === 0 ? 8_000 : 3_000) + 20 * this.#context.store.current.machines.length;
  }

  async check(signal: AbortSignal): Promise<void> {
    const { store, replica } = this.#context;
    for (const id of this.#unrecorded.keys()) await this.#record(id);
    const isNeeded = notificationsOf(store.current).channels.length > 0 && replica.isMember && store.hasQuorum;
    this.#isSender = isNeeded && (await store.claim("notifier"));
    if (!this.#isSender) return void (this.#pending = new Map());
    const survey = await this.#survey();
    if (signal.aborted || !(await store.claim("notifier"))) return;
    await this.#advance(survey);
    const isBeat = performance.now() - this.#heartbeatAtMs >= heartbeatMs - this.intervalMs;
    if (isBeat) this.#heartbeatAtMs = performance.now();
    for (const channel of notificationsOf(store.current).channels) {
      if (channel.format !== "heartbeat") this.#senders.start(channel.id, () => this.#deliver(channel, signal));
      else if (isBeat) this.#senders.start(channel.id, () => this.test(channel).then(() => true));
    }
  }

  /** Waits for the deliveries in progress, so that the next sender does not repeat them. */
  settled(): Promise<void> {
    return this.#senders.settled();
  }

  /** Returns the error, if there is one. */
  async test(channel: ChannelRecord): Promise<string | undefined> {
    const title = `This is a test of the channel ${channel.name}`;
    const incident = {
      key: "test:",
      kind: "test",
      title,
      page: "/notifications",
      startedAtMs: Date.now(),
      announcedTo: [],
      resolvedTo: [],
    };
    const error = await this.#send(channel, "test", incident);
    await this.#context.store.change((state) => ok(withDeliveryResult(state, channel.id, error, Date.now())));
    return error;
  }

  async problems(): Promise<Problem[]> {
    return clusterProblems(await this.#recentStatus(), notificationsOf(this.#context.store.current).channels);
  }

  /** Returns the addresses that a team's channel cannot use. */
  async blockedAddresses(): Promise<BlockList> {
    const { store, config, layout } = this.#context;
    const { values, overrides } = settingsOf(store.current);
    const vips = [
      values["dns.vip_range"],
      overrides[config.id]?.["dns.vip_range"]?.value,
      operatorFlag(config.flags, "dns", "vip_range"),
      adoptedAgent(layout)?.vipRange,
    ];
    return internalAddresses(
      [...store.current.machines, ...(await this.#recentStatus()).machines],
      [networkOf(store.current).range, ...vips],
    );
  }

  /** A dead machine delays a status for longer than Prometheus waits, so the previous one then stands in. */
  async #recentStatus(): Promise<ClusterStatus> {
    const known = this.#status;
    if (!known) return this.#readStatus();
    if (performance.now() - known.atMs < recentMs) return known.value;
    return Promise.race([this.#readStatus(), sleep(timeoutMs, known.value, { ref: false })]);
  }

  async #readStatus(): Promise<ClusterStatus> {
    const value = await sharedStatus(this.#context);
    this.#status = { atMs: performance.now(), value };
    return value;
  }

  async #survey(): Promise<ProblemSurvey> {
    const status = await this.#readStatus();
    const missing = status.machines.filter(({ health }) => health === "missing");
    const agents = missing
      .flatMap(({ agentId }) => agentId ?? [])
      .slice(0, 100)
      .join();
    const options = { query: { agents }, signal: AbortSignal.timeout(timeoutMs) };
    const list = await this.#context
      .marathon()
      .connection.get<NoticeList>("/v2/notices", options)
      .catch(() => undefined);
    this.#appsOfMissing = new Map(
      missing.map(({ name, agentId = "" }) => [
        name,
        [...new Set([...(this.#appsOfMissing.get(name) ?? []), ...(list?.appsByAgent[agentId] ?? [])])],
      ]),
    );
    const ofCluster = (await this.problems()).map((problem) =>
      topicOf(problem) === "missing" ? { ...problem, apps: this.#appsOfMissing.get(problem.subject ?? "") } : problem,
    );
    const ofStorage = await this.#storageProblems().catch(() => undefined);
    return {
      problems: [...ofCluster, ...noticeProblems(list?.notices ?? []), ...(ofStorage ?? []), ...releaseNews(list?.releases)],
      unsettled: list?.unsettled,
      marathonLeadsMs: list?.omitted === 0 && ofStorage ? list.leadsMs : undefined,
    };
  }

  async #storageProblems(): Promise<readonly Problem[]> {
    const teams = teamsOf(this.#context.store.current).filter(({ limit }) => limit["disk"] !== undefined);
    const roles = teams.length > 0 ? await readRoles(this.#context.master(timeoutMs)) : undefined;
    return teams.flatMap((team) => storageProblem(team, roles?.get(team.name)?.stored_mib ?? 0) ?? []);
  }

  async #advance(survey: ProblemSurvey): Promise<void> {
    const { store } = this.#context;
    const nowMs = Date.now();
    const { incidents, pending } = advanceIncidents(notificationsOf(await store.read()), this.#pending, survey, nowMs);
    const isNew = ({ key }: Problem): boolean => incidents.some((one) => one.key === key && one.startedAtMs === nowMs);
    const problems = await Promise.all(survey.problems.map(async (one) => (isNew(one) ? this.#explained(one) : one)));
    await store.change((state) =>
      ok(withIncidents(state, advanceIncidents(notificationsOf(state), this.#pending, { ...survey, problems }, nowMs).incidents)),
    );
    this.#pending = pending;
  }

  async #explained(problem: Problem): Promise<Problem> {
    const { subject = "", cause, page } = problem;
    const { apps, jobs } = this.#context.marathon();
    const source = page.startsWith("/jobs/") ? jobs : page.startsWith("/apps/") && cause === undefined ? apps : undefined;
    const explanation: Explanation | undefined = await source
      ?.explain(subject, { signal: AbortSignal.timeout(2 * timeoutMs) })
      .catch(() => undefined);
    // An explanation has advice only while an instance waits to start.
    const { causes = [], help = [] } = explanation ?? {};
    // This module imports much of Marathon. It may be missing while an upgrade replaces the package.
    const adviser = explanation && (await import("@mesolite/marathon/advice").catch(() => undefined));
    const advice = adviser?.adviceOnFailures(causes) ?? [];
    const explained = explanation ? withExplanation(problem, { causes, help: [...help, ...advice] }) : problem;
    setMachines(this.#context.store.current.machines);
    return {
      ...explained,
      cause: explained.cause && withMachineNames(explained.cause),
      fix: explained.fix && withMachineNames(explained.fix),
    };
  }

  async #deliver(channel: ChannelRecord, signal: AbortSignal): Promise<boolean> {
    const { store, log } = this.#context;
    await this.#record(channel.id);
    while (!signal.aborted) {
      const { incidents, channels } = notificationsOf(store.current);
      const incident = incidents.find((one) => dueEvent(one, channel, Date.now()));
      const event = incident && dueEvent(incident, channel, Date.now());
      if (!event || !channels.some(({ id }) => id === channel.id) || !(await store.claim("notifier"))) break;
      const error = await this.#send(channel, event, incident);
      if (error !== undefined && !channel.failure) log.warn(`Cannot notify the channel ${channel.name}: ${error}`);
      this.#unrecorded.set(channel.id, (before) => {
        const state = withDeliveryResult(before, channel.id, error, Date.now());
        return error === undefined
          ? withIncidents(state, withDelivery(notificationsOf(state).incidents, incident, channel.id, event))
          : state;
      });
      await this.#record(channel.id);
      if (error !== undefined) return false;
    }
    return true;
  }

  async #record(channelId: string): Promise<void> {
    const change = this.#unrecorded.get(channelId);
    if (change) await this.#context.store.change((state) => ok(change(state)));
    if (this.#unrecorded.get(channelId) === change) this.#unrecorded.delete(channelId);
  }

  async #send(channel: ChannelRecord, type: Message["type"], incident: Incident): Promise<string | undefined> {
    const { store, keys, config } = this.#context;
    const message = messageOf(
      type,
      incident,
      { cluster: store.current.name, url: webUrlOf(store.current, config) },
      channel.team,
    );
    const blocked = channel.team === undefined ? undefined : await this.blockedAddresses();
    return sendMessage(
      decodedChannel(channel, (value) => decodeValue(keys, value)),
      message,
      blocked,
    );
  }
}

function withIncidents(state: ClusterState, incidents: readonly Incident[]): ClusterState {
  const before = notificationsOf(state);
  // A stored incident lacks its undefined fields.
  const isSame = isDeepStrictEqual(...(JSON.parse(JSON.stringify([before.incidents, incidents])) as [unknown, unknown]));
  return isSame ? state : { ...state, notifications: { ...before, incidents } };
}
