/**
 * Shares the host's network link among containers. Changes are applied in batches, so launches do not wait for them. Each batch
 * runs one `tc` process and one `nft` process.
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { runNft, runTool } from "@mesolite/host-network";
import { bytesPerMbit, encryptedShare, guarantees, hostGuarantee, type Sharer } from "./guarantees.ts";
import { ClassNumbers } from "./class-numbers.ts";
import { type Count, type Counters, readCounters } from "./counters.ts";
import { interfacesIn, readKernelFile, type Traffic } from "./interfaces.ts";
import { type RateLimits, rateLimitsOf, type RateRule } from "./rate-rule.ts";
import { type Demand, updateDemands, type Receiver } from "./receiving.ts";
import {
  baseText,
  classidMark,
  classText,
  forgetCountersText,
  forgetMarksText,
  ingressLimitText,
  type Mark,
  markText,
  removeAddressText,
  removeClassText,
} from "./rules.ts";
import { type LinkOptions, nftRoot, reinstall, type ManagedLink } from "./acquire-link.ts";

export interface LinkRules {
  readonly egress: RateRule;
  readonly ingress: RateRule;
  /** `--ingress_isolate_existing_containers` */
  readonly isolateExisting: boolean;
  /** The host's CPU count, used for per-CPU rates. */
  readonly cpus: number;
}

export interface LinkUsage {
  readonly counters: Counters | undefined;
  readonly minor: number;
  /** `promised` is the guaranteed egress rate, and `ceiling` is the maximum egress rate. Both are in bytes per second. */
  readonly promised: number;
  readonly ceiling: number;
  /** The ingress limit. Undefined if inbound traffic is not throttled. */
  readonly throttledTo: number | undefined;
}

interface Member extends Sharer {
  readonly minor: number;
  readonly marks: readonly Mark[];
  /**
   * Whether the container is exempt from ingress limits, because it was running before this agent enabled bandwidth isolation.
   */
  readonly isExempt: boolean;
}

/**
 * The interval for polling each container's inbound traffic while the link is busy. The first poll only records a baseline, so
 * the second poll follows after the shorter `secondPollDelayMs`.
 */
const pollIntervalMs = 1000;
const secondPollDelayMs = 300;
/** The interval for polling the total traffic of a quiet link. Reading that kernel file takes only microseconds. */
const quietPollIntervalMs = 250;
/**
 * The number of polls of a quiet link between two checks that the qdisc and the nftables tables still exist. This amounts to one
 * check every 10 s.
 */
const quietPollsPerCheck = 40;
/**
 * The fraction of the link speed above which the link counts as congested, which means that senders have to wait for each other.
 */
const congestedFraction = 0.9;
/** The number of polls for which a container must have been throttled before it gets a notice. */
const minThrottledPolls = 10;
/**
 * The pause between two batches of `tc` and `nft` changes. It is `pauseFactor` times the duration of the last batch, which keeps
 * these tools below 2% of a CPU even during a thousand launches. The pause is clamped between `minPauseMs` and `maxPauseMs`. The
 * maximum ensures that new containers still get their bandwidth share promptly on a slow or busy host.
 */
const minPauseMs = 200;
const pauseFactor = 50;
const maxPauseMs = 2000;
/** The backoff before a failed batch is retried. */
const retryDelayMs = 10_000;
/** How many traffic classes of exited containers accumulate before they are removed together. Leftover classes are harmless. */
const deadClassBatchSize = 100;

export class LinkShares {
  readonly #managed: ManagedLink;
  readonly #rules: LinkRules;
  readonly #log: (message: string) => void;
  readonly #members = new Map<string, Member>();
  readonly #numbers: ClassNumbers;
  /**
   * The state that has been applied to the kernel so far: each traffic class's `tc` command, the marks that identify each
   * container's packets in `nft`, and the ingress limits.
   */
  readonly #classes = new Map<number, string>();
  readonly #marks = new Map<string, number>();
  #ingressLimits: ReadonlyMap<number, number> = new Map();
  #demands: ReadonlyMap<string, Demand> = new Map();
  /**
   * For each throttled container, `polls` counts the polls in which it was throttled. `reportedPolls` is the value that `polls`
   * had when the container last got a throttling notice.
   */
  readonly #throttledFor = new Map<
    string,
    { readonly direction: "send" | "receive"; readonly polls: number; readonly reportedPolls: number }
  >();
  /** Whether the next batch must rebuild all `nft` rules. */
  #needsRebuild = true;
  /**
   * Whether all containers have been recovered after a restart. No changes are applied before then, because they would remove the
   * rules of containers that have not been recovered yet.
   */
  #isReady = false;
  #isDirty = false;
  #applying: Promise<void> | undefined;
  #watching: Promise<void> | undefined;
  #counters: Counters | undefined;
  #reading: Promise<Counters | undefined> | undefined;
  #restoring: Promise<boolean> | undefined;
  #lastError: string | undefined;
  readonly #closing = new AbortController();

  constructor(managed: ManagedLink, rules: LinkRules, log: (message: string) => void) {
    this.#managed = managed;
    this.#rules = rules;
    this.#log = log;
    this.#numbers = new ClassNumbers(managed.minors);
  }

  /** With cgroup v1, a container's class number is stored in its own cgroup. */
  get cgroupVersion(): 1 | 2 {
    return this.#managed.cgroupVersion;
  }

  get options(): LinkOptions {
    return this.#managed.options;
  }

  /** True if no container has a traffic class, not even a container from before the agent started. */
  get isUnused(): boolean {
    return this.#numbers.owners.length === 0;
  }

  /** Returns the number of a container's class. */
  minorOf(containerId: string): number {
    return this.#numbers.of(containerId);
  }

  /**
   * @param marks the marks that identify the container's packets. Empty if the traffic class is stored in the container's cgroup
   * instead.
   * @param isOld whether the container was running before this agent started
   */
  add(sharer: Sharer, marks: readonly Mark[], isOld = false): void {
    const isExempt = isOld && !this.#rules.isolateExisting && this.#managed.minors[sharer.id] === undefined;
    this.#members.set(sharer.id, { ...sharer, marks, isExempt, minor: this.minorOf(sharer.id) });
    this.#scheduleApply();
  }

  update(id: string, cpus: number, mbits: number | undefined): void {
    const member = this.#members.get(id);
    if (!member) return;
    this.#members.set(id, { ...member, cpus, mbits });
    this.#scheduleApply();
  }

  remove(id: string): void {
    this.#members.delete(id);
    this.#throttledFor.delete(id);
    if (this.#numbers.end(id)) this.#scheduleApply();
  }

  /**
   * Removes the classes of containers that were not recovered, and starts managing the link. Call this after all recovered
   * containers have been added.
   */
  async start(): Promise<void> {
    for (const id of this.#numbers.owners) if (!this.#members.has(id)) this.remove(id);
    const counters = await this.#count(0);
    if (counters) this.#numbers.found([...counters.classes.keys(), ...counters.arrivals.keys()]);
    this.#isReady = true;
    this.#scheduleApply();
    this.#watching = this.#watch();
  }

  /**
   * Returns a notice if a container has been exceeding its share of a congested link. The first notice comes after several
   * seconds of throttling. Another follows each time the total throttled time has grown tenfold.
   */
  throttleNotice(id: string): string | undefined {
    const [member, held] = [this.#members.get(id), this.#throttledFor.get(id)];
    if (!member || !held || held.polls < Math.max(minThrottledPolls, 10 * held.reportedPolls)) return undefined;
    this.#throttledFor.set(id, { ...held, reportedPolls: held.polls });
    const { link } = this.#managed;
    const mbits = (bytes: number) => Math.max(1, Math.round(bytes / bytesPerMbit));
    const share = `${mbits(this.#guarantees().get(id) ?? 0)} of ${mbits(link.speed)} Mbit/s`;
    return `throttled: ${link.name} is congested, and the task tries to ${held.direction} more than its share, which is ${share} (network/bandwidth)`;
  }

  async usage(id: string): Promise<LinkUsage | undefined> {
    const member = this.#members.get(id);
    if (!member) return undefined;
    const counters = await this.#count(pollIntervalMs);
    const { minor } = member;
    return { counters, minor, ...this.#sendingOf(member, this.#guarantees()), throttledTo: this.#demands.get(id)?.throttledTo };
  }

  /** Stops managing the link. The qdisc and the tables stay in place, because containers may keep running. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([this.#applying, this.#reading, this.#watching]);
  }

  #guarantees(): ReadonlyMap<string, number> {
    return guarantees(this.#managed.link.speed, [...this.#members.values()]);
  }

  #rateLimitsOf(rule: RateRule, { cpus }: Member): RateLimits {
    return rateLimitsOf(rule, cpus, { speed: this.#managed.link.speed, cpus: this.#rules.cpus });
  }

  #sendingOf(member: Member, guaranteed: ReadonlyMap<string, number>): { readonly promised: number; readonly ceiling: number } {
    const { limit, ceiling } = this.#rateLimitsOf(this.#rules.egress, member);
    return { promised: Math.min(limit, (guaranteed.get(member.id) ?? 0) - encryptedShare(member, guaranteed)), ceiling };
  }

  #scheduleApply(): void {
    this.#isDirty = true;
    if (this.#applying || !this.#isReady || this.#closing.signal.aborted) return;
    this.#applying = this.#applyPending().finally(() => (this.#applying = undefined));
  }

  async #pause(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#closing.signal, ref: false }).catch(() => undefined);
  }

  async #applyPending(): Promise<void> {
    await this.#pause(0); // Include other changes from the same event loop turn in this batch.
    while (this.#isDirty && !this.#closing.signal.aborted) {
      this.#isDirty = false;
      const startMs = performance.now();
      const reportedPolls = await this.#applyBatch();
      const tookMs = performance.now() - startMs;
      await this.#pause(reportedPolls ? Math.min(maxPauseMs, Math.max(minPauseMs, tookMs * pauseFactor)) : retryDelayMs);
    }
  }

  /**
   * Applies one batch of changes.
   * @returns false if retrying soon would be pointless
   */
  async #applyBatch(): Promise<boolean> {
    const deadMinors = this.#needsRebuild || this.#numbers.dead.size >= deadClassBatchSize ? [...this.#numbers.dead] : undefined;
    const [classes, rules] = [this.#classChanges(), this.#ruleChanges(deadMinors)];
    const [queued, sorted] = await Promise.all([
      classes === "" ? undefined : runTool("tc", ["-force", "-batch", "-"], [classes]),
      rules === "" ? undefined : runNft([rules]),
    ]);
    if (deadMinors) await this.#removeDead(deadMinors);
    this.#managed.file.update({ minors: this.#numbers.toRecord() });
    const failed = [queued, sorted].find((one) => one?.ok === false);
    return failed?.ok === false ? this.#restore(failed.error) : true;
  }

  /**
   * Removes the classes of exited containers and frees their numbers. A container that failed early may never have had a class.
   */
  async #removeDead(dead: readonly number[]): Promise<void> {
    const text = dead.map((minor) => removeClassText(this.#managed.link, minor)).join("");
    if (text !== "") await runTool("tc", ["-force", "-batch", "-"], [text]);
    for (const minor of dead) {
      this.#classes.delete(minor);
      this.#numbers.free(minor);
    }
  }

  /** Returns `tc` commands only for the classes that changed since the last batch. */
  #classChanges(): string {
    const { link } = this.#managed;
    const guaranteed = this.#guarantees();
    let text = "";
    for (const member of this.#members.values()) {
      const { promised, ceiling } = this.#sendingOf(member, guaranteed);
      const one = classText(link, member.minor, promised, ceiling, this.#rules.egress.burst);
      if (this.#classes.get(member.minor) !== one) text += one;
      this.#classes.set(member.minor, one);
    }
    const ofHost = hostGuarantee(link.speed, [...this.#members.values()], guaranteed);
    return text && text + classText(link, "machine", ofHost, link.speed);
  }

  /**
   * Returns the `nft` commands that bring the rules up to date. By default, these cover only what has changed.
   * @param deadMinors the traffic classes whose counters must be removed. If this is defined, all rules are rebuilt.
   */
  #ruleChanges(deadMinors: readonly number[] | undefined): string {
    const { tables, link, cgroupVersion } = this.#managed;
    let text = "";
    if (deadMinors) {
      text = baseText(tables, link, cgroupVersion) + forgetMarksText(tables, cgroupVersion);
      for (const minor of deadMinors) text += forgetCountersText(tables, minor);
      this.#needsRebuild = false;
      this.#marks.clear();
      this.#ingressLimits = new Map();
    }
    for (const { marks, minor } of this.#members.values()) {
      for (const mark of cgroupVersion === 1 ? [classidMark(minor), ...marks] : marks) {
        const before = this.#marks.get(mark.value);
        if (before === minor || (mark.kind === "group" && !existsSync(`${nftRoot}/${mark.value}`))) continue;
        if (before !== undefined) text += removeAddressText(tables, mark.value);
        text += markText(tables, mark, minor);
        this.#marks.set(mark.value, minor);
      }
    }
    return text + this.#ingressLimitChanges();
  }

  #ingressLimitChanges(): string {
    const { tables, link } = this.#managed;
    const wanted = new Map<number, number>();
    for (const member of this.#members.values()) {
      const { ceiling } = this.#rateLimitsOf(this.#rules.ingress, member);
      const rate = Math.min(ceiling, this.#demands.get(member.id)?.throttledTo ?? Infinity);
      if (rate < link.speed && !member.isExempt) wanted.set(member.minor, rate);
    }
    let text = "";
    for (const minor of this.#ingressLimits.keys())
      if (!wanted.has(minor)) text += ingressLimitText(tables, minor, false, undefined);
    for (const [minor, rate] of wanted) {
      const before = this.#ingressLimits.get(minor);
      if (before !== rate) text += ingressLimitText(tables, minor, before === undefined, rate);
    }
    this.#ingressLimits = wanted;
    return text;
  }

  /** Polls each container's inbound traffic and decides which containers to throttle. */
  async #watch(): Promise<void> {
    const { link } = this.#managed;
    let last: { readonly traffic: Traffic; readonly atMs: number; readonly counters?: Counters | undefined } | undefined;
    let pauseMs = quietPollIntervalMs;
    for (let poll = 1; !this.#closing.signal.aborted; poll++) {
      await this.#pause(pauseMs);
      const traffic = interfacesIn(readKernelFile("/proc/net/dev") ?? "").get(link.name) ?? { received: 0, sent: 0 };
      const atMs = performance.now();
      const rate = (which: keyof Traffic) => (last ? ((traffic[which] - last.traffic[which]) * 1000) / (atMs - last.atMs) : 0);
      const [arrived, sent] = [rate("received"), rate("sent")];
      const isQuiet = this.#demands.size === 0 && Math.max(arrived, sent) < link.speed / 2;
      const counters =
        this.#members.size === 0 || (isQuiet && poll % quietPollsPerCheck !== 0) ? undefined : await this.#count(0);
      if (last?.counters && counters) {
        const before = this.#demands;
        this.#demands = updateDemands(before, {
          speed: link.speed,
          arrived,
          receivers: this.#receiversIn(last.counters, counters),
        });
        if (before.size > 0 || this.#demands.size > 0) this.#scheduleApply();
        this.#recordThrottled(sent > link.speed * congestedFraction ? counters : undefined);
      }
      if (!counters) pauseMs = quietPollIntervalMs;
      else pauseMs = last?.counters ? pollIntervalMs : secondPollDelayMs;
      last = { traffic, atMs, counters };
    }
  }

  /**
   * Counts one more throttled poll for each container whose inbound or outbound traffic is currently throttled.
   * @param full the traffic counters if egress is congested, otherwise undefined
   */
  #recordThrottled(full: Counters | undefined): void {
    for (const { id, minor } of this.#members.values()) {
      const isWaiting = (full?.classes.get(minor)?.backlog ?? 0) > 0 && this.#members.size > 1;
      const direction = this.#demands.get(id)?.throttledTo === undefined ? (isWaiting ? "send" : undefined) : "receive";
      if (direction === undefined) continue;
      const polls = (this.#throttledFor.get(id)?.polls ?? 0) + 1;
      this.#throttledFor.set(id, { direction, polls, reportedPolls: this.#throttledFor.get(id)?.reportedPolls ?? 0 });
    }
  }

  #receiversIn(before: Counters, now: Counters): readonly Receiver[] {
    const secs = (now.atMs - before.atMs) / 1000;
    const guaranteed = this.#guarantees();
    return [...this.#members.values()].map((member) => {
      const { id, minor } = member;
      const share = Math.min(this.#rateLimitsOf(this.#rules.ingress, member).limit, guaranteed.get(id) ?? 0);
      const arrived = bytesSince(before.arrivals.get(minor), now.arrivals.get(minor)) / secs;
      const received = bytesSince(before.receipts.get(minor), now.receipts.get(minor)) / secs;
      return { id, share, arrived, dropped: Math.max(0, arrived - received) };
    });
  }

  /** Returns the traffic counters. Reuses the last reading if it is younger than `maxAgeMs`. */
  async #count(maxAgeMs: number): Promise<Counters | undefined> {
    if (this.#counters && performance.now() - this.#counters.atMs < maxAgeMs) return this.#counters;
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    return this.#reading;
  }

  async #read(): Promise<Counters | undefined> {
    const read = await readCounters(this.#managed.link, this.#managed.tables);
    if (!read.ok) {
      await this.#restore(read.error);
      this.#scheduleApply();
    }
    return (this.#counters = read.ok ? read.value : undefined);
  }

  /**
   * Recovers after the qdisc or the tables were removed, for example by a firewall restart.
   * @returns whether they exist again
   */
  async #restore(reason: string): Promise<boolean> {
    // Do not restore the qdisc and the tables during shutdown, because the caller may have removed them on purpose.
    if (this.#closing.signal.aborted) return true;
    // This error means that a container exited while its rules were being applied. The qdisc and the tables still exist.
    const hasEnded = reason.includes("cgroupv2 path");
    const isInstalled =
      hasEnded || (await (this.#restoring ??= this.#reinstall(reason).finally(() => (this.#restoring = undefined))));
    this.#classes.clear();
    this.#needsRebuild = true;
    this.#isDirty = true;
    return isInstalled;
  }

  async #reinstall(reason: string): Promise<boolean> {
    const { name } = this.#managed.link;
    const again = await reinstall(this.#managed);
    const problem = again.ok ? undefined : again.error;
    if (problem === undefined) this.#log(`restored missing bandwidth rules for ${name} (${reason})`);
    else if (problem !== this.#lastError) this.#log(`bandwidth shares on ${name} are no longer enforced: ${problem}`);
    this.#lastError = problem;
    return again.ok;
  }
}

/**
 * Returns the number of bytes between two readings. The result is never negative, even if the counter was removed and restarted
 * from zero in between.
 */
function bytesSince(before: Count | undefined, now: Count | undefined): number {
  return Math.max(0, (now?.bytes ?? 0) - (before?.bytes ?? 0));
}
