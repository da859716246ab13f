/**
 * Shares out the machine's link among the containers that it is told of. Launches don't wait for it: what `tc` and `nft` have to know is
 * gathered, and told to each by one process for all that came together.
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesPerMbit, guarantees, type Sharer } from "./guarantees.ts";
import { ClassNumbers } from "./class-numbers.ts";
import { type Count, type Counters, readCounters } from "./counters.ts";
import { interfacesIn, readKernelFile, type Traffic } from "./interfaces.ts";
import { type Bounds, boundsOf, type RateRule } from "./rate-rule.ts";
import { type Demand, lookAgain, type Receiver } from "./receiving.ts";
import {
  baseText,
  classidMark,
  classText,
  forgetCountersText,
  forgetMarksText,
  holdText,
  type Mark,
  markText,
  removeAddressText,
  removeClassText,
} from "./rules.ts";
import { type LinkPlace, nftRoot, reinstall, type TakenLink } from "./take-link.ts";
import { run } from "./tools.ts";

export interface LinkRules {
  readonly egress: RateRule;
  readonly ingress: RateRule;
  /** `--ingress_isolate_existing_containers` */
  readonly holdsExisting: boolean;
  /** Of the machine, for rates by CPU. */
  readonly cpus: number;
}

export interface LinkUsage {
  readonly counters: Counters | undefined;
  readonly minor: number;
  /** Bytes a second of what it sends: what it is promised, and what it never exceeds. */
  readonly promised: number;
  readonly ceiling: number;
  /** Undefined: it is not held back in receiving. */
  readonly heldTo: number | undefined;
}

interface Member extends Sharer {
  readonly minor: number;
  readonly marks: readonly Mark[];
  /** It ran before this agent shared out the link, and may receive what it likes. */
  readonly isFree: boolean;
}

/** Between two looks at what each container receives, on a link that is busy. The first one only says from where on to count. */
const lookMs = 1000;
const secondLookMs = 300;
/** Between two looks at a quiet link as a whole: the kernel's file for that costs microseconds. */
const quietLookMs = 250;
/** Of a quiet link too it is seen now and then whether its queue and the tables are still there: every 10 s. */
const quietLooks = 40;
/** Of a link's speed: whoever has something to send then waits for others. */
const fullPart = 0.9;
/** Whoever presses for a moment only needs not be told. */
const leastHeldLooks = 10;
/**
 * After each telling: at least this long, and so much longer than it took that a thousand launches leave the tools a fiftieth of a CPU. On a
 * machine so slow or busy that this would be long, a new container gets its share all the same.
 */
const leastPauseMs = 200;
const pauseFactor = 50;
const mostPauseMs = 2000;
/** Before what could not be told is tried again. */
const troubledPauseMs = 10_000;
/** What ended containers leave is harmless; it is removed when there are so many. */
const deadAtOnce = 100;

export class LinkShares {
  readonly #taken: TakenLink;
  readonly #rules: LinkRules;
  readonly #log: (message: string) => void;
  readonly #members = new Map<string, Member>();
  readonly #numbers: ClassNumbers;
  /** What `tc` was told of each class, by which marks `nft` knows containers, and whom it holds back. */
  readonly #classes = new Map<number, string>();
  readonly #marks = new Map<string, number>();
  #held: ReadonlyMap<number, number> = new Map();
  #demands: ReadonlyMap<string, Demand> = new Map();
  /** For how many looks each would have sent or received more, and how many that were when it was told so. */
  readonly #heldFor = new Map<
    string,
    { readonly direction: "send" | "receive"; readonly looks: number; readonly told: number }
  >();
  /** `nft` is to hear everything again. */
  #startsAnew = true;
  /** Until all containers of before a restart are known, nothing is told: it would take from them what they have. */
  #isReady = false;
  #isDirty = false;
  #telling: Promise<void> | undefined;
  #watching: Promise<void> | undefined;
  #counters: Counters | undefined;
  #reading: Promise<Counters | undefined> | undefined;
  #restoring: Promise<boolean> | undefined;
  #trouble: string | undefined;
  readonly #closing = new AbortController();

  constructor(taken: TakenLink, rules: LinkRules, log: (message: string) => void) {
    this.#taken = taken;
    this.#rules = rules;
    this.#log = log;
    this.#numbers = new ClassNumbers(taken.minors);
  }

  /** 1: a container's cgroup has the number of its class itself. */
  get cgroupVersion(): 1 | 2 {
    return this.#taken.cgroupVersion;
  }

  get place(): LinkPlace {
    return this.#taken.place;
  }

  /** No container has a class, nor had one before the agent's start. */
  get isUnused(): boolean {
    return this.#numbers.owners.length === 0;
  }

  /** The number of a container's class. */
  minorOf(containerId: string): number {
    return this.#numbers.of(containerId);
  }

  /**
   * @param marks by which its packets are known; none where its cgroup has the class itself
   * @param isOld it ran before this agent started
   */
  add(sharer: Sharer, marks: readonly Mark[], isOld = false): void {
    const isFree = isOld && !this.#rules.holdsExisting && this.#taken.minors[sharer.id] === undefined;
    this.#members.set(sharer.id, { ...sharer, marks, isFree, minor: this.minorOf(sharer.id) });
    this.#soon();
  }

  update(id: string, cpus: number, mbits: number | undefined): void {
    const member = this.#members.get(id);
    if (!member) return;
    this.#members.set(id, { ...member, cpus, mbits });
    this.#soon();
  }

  remove(id: string): void {
    this.#members.delete(id);
    this.#heldFor.delete(id);
    if (this.#numbers.end(id)) this.#soon();
  }

  /** All containers of before a restart have been added: what is left of others is swept, and from now on the link is looked after. */
  async start(): Promise<void> {
    for (const id of this.#numbers.owners) if (!this.#members.has(id)) this.remove(id);
    const counters = await this.#count(0);
    if (counters) this.#numbers.found([...counters.classes.keys(), ...counters.arrivals.keys()]);
    this.#isReady = true;
    this.#soon();
    this.#watching = this.#watch();
  }

  /** That a container would send or receive more than its share, while others want theirs: after some seconds, and after ten times as many. */
  news(id: string): string | undefined {
    const [member, held] = [this.#members.get(id), this.#heldFor.get(id)];
    if (!member || !held || held.looks < Math.max(leastHeldLooks, 10 * held.told)) return undefined;
    this.#heldFor.set(id, { ...held, told: held.looks });
    const { link } = this.#taken;
    const mbits = (bytes: number) => Math.max(1, Math.round(bytes / bytesPerMbit));
    const share = `${mbits(this.#promises().get(id) ?? 0)} of ${mbits(link.speed)} Mbit/s`;
    return `throttled: it tries to ${held.direction} more than its share of ${share} on ${link.name} while the link is congested (network/bandwidth)`;
  }

  async usage(id: string): Promise<LinkUsage | undefined> {
    const member = this.#members.get(id);
    if (!member) return undefined;
    const counters = await this.#count(lookMs);
    const { minor } = member;
    return { counters, minor, ...this.#sendingOf(member, this.#promises()), heldTo: this.#demands.get(id)?.heldTo };
  }

  /** The queue and the tables stay, and serve the containers that run on. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([this.#telling, this.#reading, this.#watching]);
  }

  #promises(): ReadonlyMap<string, number> {
    return guarantees(this.#taken.link.speed, [...this.#members.values()]);
  }

  #boundsOf(rule: RateRule, { cpus }: Member): Bounds {
    return boundsOf(rule, cpus, { speed: this.#taken.link.speed, cpus: this.#rules.cpus });
  }

  #sendingOf(member: Member, promises: ReadonlyMap<string, number>): { readonly promised: number; readonly ceiling: number } {
    const { limit, ceiling } = this.#boundsOf(this.#rules.egress, member);
    return { promised: Math.min(limit, promises.get(member.id) ?? 0), ceiling };
  }

  #soon(): void {
    this.#isDirty = true;
    if (this.#telling || !this.#isReady || this.#closing.signal.aborted) return;
    this.#telling = this.#tellAll().finally(() => (this.#telling = undefined));
  }

  async #pause(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#closing.signal, ref: false }).catch(() => undefined);
  }

  async #tellAll(): Promise<void> {
    await this.#pause(0); // What is asked for in the same turn goes along.
    while (this.#isDirty && !this.#closing.signal.aborted) {
      this.#isDirty = false;
      const startMs = performance.now();
      const told = await this.#tell();
      const tookMs = performance.now() - startMs;
      await this.#pause(told ? Math.min(mostPauseMs, Math.max(leastPauseMs, tookMs * pauseFactor)) : troubledPauseMs);
    }
  }

  /** @returns false when it is no use to try again soon */
  async #tell(): Promise<boolean> {
    const buried = this.#startsAnew || this.#numbers.dead.size >= deadAtOnce ? [...this.#numbers.dead] : undefined;
    const [classes, rules] = [this.#classChanges(), this.#ruleChanges(buried)];
    const [queued, sorted] = await Promise.all([
      classes === "" ? undefined : run("tc", ["-force", "-batch", "-"], classes),
      rules === "" ? undefined : run("nft", [], rules),
    ]);
    if (buried) await this.#bury(buried);
    this.#taken.file.update({ minors: this.#numbers.toRecord() });
    const failed = [queued, sorted].find((one) => one?.ok === false);
    return failed?.ok === false ? this.#restore(failed.error) : true;
  }

  /** Their numbers are free when the classes are gone. Some never had one: a container that fails soon. */
  async #bury(dead: readonly number[]): Promise<void> {
    const text = dead.map((minor) => removeClassText(this.#taken.link, minor)).join("");
    if (text !== "") await run("tc", ["-force", "-batch", "-"], text);
    for (const minor of dead) {
      this.#classes.delete(minor);
      this.#numbers.free(minor);
    }
  }

  /** Only what differs from what was told before. */
  #classChanges(): string {
    const { link } = this.#taken;
    const promises = this.#promises();
    let text = "";
    for (const member of this.#members.values()) {
      const { promised, ceiling } = this.#sendingOf(member, promises);
      const one = classText(link, member.minor, promised, ceiling, this.#rules.egress.burst);
      if (this.#classes.get(member.minor) !== one) text += one;
      this.#classes.set(member.minor, one);
    }
    return text;
  }

  /** @param buried undefined: nothing is said again */
  #ruleChanges(buried: readonly number[] | undefined): string {
    const { tables, link, cgroupVersion } = this.#taken;
    let text = "";
    if (buried) {
      text = baseText(tables, link, cgroupVersion) + forgetMarksText(tables, cgroupVersion);
      for (const minor of buried) text += forgetCountersText(tables, minor);
      this.#startsAnew = false;
      this.#marks.clear();
      this.#held = new Map();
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
    return text + this.#holdChanges();
  }

  #holdChanges(): string {
    const { tables, link } = this.#taken;
    const wanted = new Map<number, number>();
    for (const member of this.#members.values()) {
      const { ceiling } = this.#boundsOf(this.#rules.ingress, member);
      const rate = Math.min(ceiling, this.#demands.get(member.id)?.heldTo ?? Infinity);
      if (rate < link.speed && !member.isFree) wanted.set(member.minor, rate);
    }
    let text = "";
    for (const minor of this.#held.keys()) if (!wanted.has(minor)) text += holdText(tables, minor, false, undefined);
    for (const [minor, rate] of wanted) {
      const before = this.#held.get(minor);
      if (before !== rate) text += holdText(tables, minor, before === undefined, rate);
    }
    this.#held = wanted;
    return text;
  }

  /** Who receives how much, and who is to be held back for it. */
  async #watch(): Promise<void> {
    const { link } = this.#taken;
    let last: { readonly traffic: Traffic; readonly atMs: number; readonly counters?: Counters | undefined } | undefined;
    let pauseMs = quietLookMs;
    for (let look = 1; !this.#closing.signal.aborted; look++) {
      await this.#pause(pauseMs);
      const traffic = interfacesIn(readKernelFile("/proc/net/dev") ?? "").get(link.name) ?? { received: 0, sent: 0 };
      const atMs = performance.now();
      const rate = (which: keyof Traffic) => (last ? ((traffic[which] - last.traffic[which]) * 1000) / (atMs - last.atMs) : 0);
      const [arrived, sent] = [rate("received"), rate("sent")];
      const isQuiet = this.#demands.size === 0 && Math.max(arrived, sent) < link.speed / 2;
      const counters = this.#members.size === 0 || (isQuiet && look % quietLooks !== 0) ? undefined : await this.#count(0);
      if (last?.counters && counters) {
        const before = this.#demands;
        this.#demands = lookAgain(before, { speed: link.speed, arrived, receivers: this.#receiversIn(last.counters, counters) });
        if (before.size > 0 || this.#demands.size > 0) this.#soon();
        this.#noteHeld(sent > link.speed * fullPart ? counters : undefined);
      }
      if (!counters) pauseMs = quietLookMs;
      else pauseMs = last?.counters ? lookMs : secondLookMs;
      last = { traffic, atMs, counters };
    }
  }

  /** @param full of a link on which somebody has to wait with sending */
  #noteHeld(full: Counters | undefined): void {
    for (const { id, minor } of this.#members.values()) {
      const isWaiting = (full?.classes.get(minor)?.backlog ?? 0) > 0 && this.#members.size > 1;
      const direction = this.#demands.get(id)?.heldTo === undefined ? (isWaiting ? "send" : undefined) : "receive";
      if (direction === undefined) continue;
      const looks = (this.#heldFor.get(id)?.looks ?? 0) + 1;
      this.#heldFor.set(id, { direction, looks, told: this.#heldFor.get(id)?.told ?? 0 });
    }
  }

  #receiversIn(before: Counters, now: Counters): readonly Receiver[] {
    const secs = (now.atMs - before.atMs) / 1000;
    const promises = this.#promises();
    return [...this.#members.values()].map((member) => {
      const { id, minor } = member;
      const share = Math.min(this.#boundsOf(this.#rules.ingress, member).limit, promises.get(id) ?? 0);
      const arrived = bytesSince(before.arrivals.get(minor), now.arrivals.get(minor)) / secs;
      const received = bytesSince(before.receipts.get(minor), now.receipts.get(minor)) / secs;
      return { id, share, arrived, dropped: Math.max(0, arrived - received) };
    });
  }

  /** One reading serves all who ask within `maxAgeMs`. */
  async #count(maxAgeMs: number): Promise<Counters | undefined> {
    if (this.#counters && performance.now() - this.#counters.atMs < maxAgeMs) return this.#counters;
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    return this.#reading;
  }

  async #read(): Promise<Counters | undefined> {
    const read = await readCounters(this.#taken.link, this.#taken.tables);
    if (!read.ok) {
      await this.#restore(read.error);
      this.#soon();
    }
    return (this.#counters = read.ok ? read.value : undefined);
  }

  /** Somebody removed the queue or the tables, as a firewall that starts anew does. @returns whether they are there again */
  async #restore(why: string): Promise<boolean> {
    if (this.#closing.signal.aborted) return true; // Whoever closes this may have removed them.
    const hasEnded = why.includes("cgroupv2 path"); // A container, while it was told of: nothing is missing.
    const isThere = hasEnded || (await (this.#restoring ??= this.#reinstall(why).finally(() => (this.#restoring = undefined))));
    this.#classes.clear();
    this.#startsAnew = true;
    this.#isDirty = true;
    return isThere;
  }

  async #reinstall(why: string): Promise<boolean> {
    const { name } = this.#taken.link;
    const again = await reinstall(this.#taken);
    const trouble = again.ok ? undefined : again.error;
    if (trouble === undefined) this.#log(`restored missing bandwidth rules for ${name} (${why})`);
    else if (trouble !== this.#trouble) this.#log(`bandwidth shares on ${name} are no longer enforced: ${trouble}`);
    this.#trouble = trouble;
    return again.ok;
  }
}

/** Counters begin anew when somebody removed them. */
function bytesSince(before: Count | undefined, now: Count | undefined): number {
  return Math.max(0, (now?.bytes ?? 0) - (before?.bytes ?? 0));
}
