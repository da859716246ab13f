import { type LeaderWatch, readMasterInfo } from "@mesolite/net";
import { type OutageLog, withoutCredentials } from "@mesolite/service";
import type { MasterInfo } from "@mesolite/wire";
import { type DetectedMaster, detectMaster } from "./detect-master.ts";

/**
 * Called with the leading master's pid, undefined while nobody leads, and again at every change.
 * @param isBack the master answers for the first time since it was found silent
 */
export type OnPid = (pid: string | undefined, isBack?: boolean) => void;

/** Hears what stands between the agent and its master, and when nothing does. */
export type Outage = Pick<OutageLog, "tell" | "over">;

/** Tells an agent who leads. */
export interface MasterFinder {
  start(onPid: OnPid): Promise<void>;
  /** Looks again, now, and calls back with what is found, changed or not. */
  look(): void;
  /** Of the leading master's host, where it told. */
  hostname(): string | undefined;
  stop(): void;
}

/**
 * How soon a master that has not told its own pid is asked again: with the time that a question and a registration may take, agents are
 * back within 5 s of its first answer. The spread keeps thousands that have lost it at the same moment from asking at the same moment.
 */
const repeatMs = { least: 1_000, most: 2_000 };

/**
 * For `host:port` and whatever else names one master for good. Goes on asking until the master itself answers, and tells what changes:
 * the agent drops every message of a pid that it does not know.
 */
export function fixedMaster(master: string, outage: Outage, detect = detectMaster): MasterFinder {
  let tell: OnPid = () => {};
  /** What the master told last outlives its outages: most come back under the same pid. */
  let known: DetectedMaster | undefined;
  let isSilent = false;
  let newestLook = 0;
  let repeat: NodeJS.Timeout | undefined;

  async function look(isAsked: boolean): Promise<void> {
    const thisLook = ++newestLook;
    clearTimeout(repeat);
    const found = await detect(master);
    if (thisLook !== newestLook) return;
    const before = known?.pid;
    const isBack = isSilent && found.problem === undefined;
    isSilent = found.problem !== undefined;
    if (!isSilent || !known || known.problem !== undefined) known = found;
    if (found.problem === undefined) outage.over();
    else {
      outage.tell(`No master found for --master=${master}: ${found.problem}`);
      const waitMs = repeatMs.least + Math.random() * (repeatMs.most - repeatMs.least);
      repeat = setTimeout(() => void look(false), waitMs).unref();
    }
    if (isAsked || isBack || known.pid !== before) tell(known.pid, isBack);
  }

  return {
    start: async (onPid) => {
      tell = onPid;
      void look(true);
    },
    look: () => void look(true),
    hostname: () => known?.hostname,
    stop: () => {
      newestLook++;
      clearTimeout(repeat);
      outage.over();
    },
  };
}

/** For a group of masters of which one leads. */
export function electedMaster(master: string, group: LeaderWatch, outage: Outage): MasterFinder {
  let tell: OnPid = () => {};
  let leader: MasterInfo | undefined;
  let watch: { stop(): void } | undefined;
  const problem = `No leading master at --master=${withoutCredentials(master)}`;
  return {
    start: async (onPid) => {
      tell = onPid;
      outage.tell(problem);
      watch = await group.watchLeader((data) => {
        leader = data && readMasterInfo(data);
        if (leader) outage.over();
        else outage.tell(problem);
        tell(leader?.pid);
      });
    },
    look: () => void setImmediate(() => tell(leader?.pid)),
    hostname: () => leader?.hostname,
    stop: () => {
      tell = () => {};
      watch?.stop();
      outage.over();
    },
  };
}
