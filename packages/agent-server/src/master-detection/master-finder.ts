import { type LeaderWatch, readMasterInfo } from "@mesolite/net";
import { type OutageLog, withoutCredentials } from "@mesolite/service";
import type { MasterInfo } from "@mesolite/wire";
import { type DetectedMaster, detectMaster } from "./detect-master.ts";

/**
 * Called with the leading master's PID, or with undefined if there is no leader. It is called once at the start and again on
 * every change.
 * @param isBack whether this is the master's first response since it was found unreachable
 */
export type OnPid = (pid: string | undefined, isBack?: boolean) => void;

/** Receives the reason why the master is unreachable, and is notified when the outage is over. */
export type Outage = Pick<OutageLog, "report" | "clear">;

/** Detects the leading master for an agent. */
export interface MasterFinder {
  start(onPid: OnPid): Promise<void>;
  /** Repeats the detection now and calls back with the result, even if it has not changed. */
  refresh(): void;
  /** Returns the hostname of the leading master, if the master reported it. */
  hostname(): string | undefined;
  stop(): void;
}

/**
 * The range of the delay before the agent asks the master for its PID again. It is short enough for agents to reregister within 5
 * s after the master comes back. The delay is random, so that thousands of agents that lost the master together do not retry
 * together.
 */
const retryDelayMs = { min: 1_000, max: 2_000 };

/**
 * Creates a finder for `host:port` or any other fixed master address. The finder retries until the master itself responds. It
 * reports every change of the master's PID, because the agent drops all messages from an unknown PID.
 */
export function fixedMaster(master: string, outage: Outage, detect = detectMaster): MasterFinder {
  let notify: OnPid = () => {};
  /** The master's last known PID. It is kept during an outage, because most masters come back with the same PID. */
  let known: DetectedMaster | undefined;
  let isUnreachable = false;
  let latestAttempt = 0;
  let retryTimer: NodeJS.Timeout | undefined;

  async function refresh(isExplicit: boolean): Promise<void> {
    const attempt = ++latestAttempt;
    clearTimeout(retryTimer);
    const found = await detect(master);
    if (attempt !== latestAttempt) return;
    const before = known?.pid;
    const isBack = isUnreachable && found.problem === undefined;
    isUnreachable = found.problem !== undefined;
    if (!isUnreachable || !known || known.problem !== undefined) known = found;
    if (found.problem === undefined) outage.clear();
    else {
      outage.report(`No master found for --master=${master}: ${found.problem}`);
      const waitMs = retryDelayMs.min + Math.random() * (retryDelayMs.max - retryDelayMs.min);
      retryTimer = setTimeout(() => void refresh(false), waitMs).unref();
    }
    if (isExplicit || isBack || known.pid !== before) notify(known.pid, isBack);
  }

  return {
    start: async (onPid) => {
      notify = onPid;
      void refresh(true);
    },
    refresh: () => void refresh(true),
    hostname: () => known?.hostname,
    stop: () => {
      latestAttempt++;
      clearTimeout(retryTimer);
      outage.clear();
    },
  };
}

/** Creates a finder for a group of masters with an elected leader. */
export function electedMaster(master: string, group: LeaderWatch, outage: Outage): MasterFinder {
  let notify: OnPid = () => {};
  let leader: MasterInfo | undefined;
  let watch: { stop(): void } | undefined;
  const problem = `No leading master at --master=${withoutCredentials(master)}`;
  return {
    start: async (onPid) => {
      notify = onPid;
      outage.report(problem);
      watch = await group.watchLeader((data) => {
        leader = data && readMasterInfo(data);
        if (leader) outage.clear();
        else outage.report(problem);
        notify(leader?.pid);
      });
    },
    refresh: () => void setImmediate(() => notify(leader?.pid)),
    hostname: () => leader?.hostname,
    stop: () => {
      notify = () => {};
      watch?.stop();
      outage.clear();
    },
  };
}
