import type { Random } from "@mesolite/base";
import type { World } from "../world.ts";
import { electionFaults, type PointFault, pointFaults } from "./inject.ts";
import { launchMoments, type Moment, moments } from "./timed-faults.ts";

/**
 * The fault profile of a simulated cluster. Each cluster has its own mix, in which some faults are frequent and others absent.
 */
export interface Mix {
  readonly faultTypes: readonly PointFault[];
  /** The situations to wait for (see timed-faults.ts). When one of them occurs, a fault is injected. */
  readonly moments: readonly Moment[];
  /** If set, faults are injected only when one of `moments` occurs. */
  readonly isStrict?: boolean;
  /**
   * The maximum length of an extra pause that follows most faults. The pause lets the consequences of one fault play out before
   * the next fault is injected.
   */
  readonly cooldownMs?: number;
  /** Configures background faults for this mix, in addition to those that the cluster already has. */
  readonly backgroundFaults?: (world: World, draw: Random) => void;
}

export function drawMix(world: World, draw: Random): Mix {
  const possible: readonly PointFault[] = world.contenders.length > 0 ? [...pointFaults, ...electionFaults] : pointFaults;
  if (draw.chance(0.7)) return drawFocusedMix(world, draw, possible);
  const all = draw.shuffle(Object.keys(moments) as Moment[]);
  return { faultTypes: possible.filter(() => draw.chance(0.5)), moments: all.slice(0, 1 + draw.int(3)) };
}

/** Draws a mix that repeats one kind of fault, so that the aftereffects of successive faults interact. */
function drawFocusedMix(world: World, draw: Random, possible: readonly PointFault[]): Mix {
  if (draw.chance(0.5)) {
    const all = draw.shuffle([...launchMoments]);
    return {
      faultTypes: ["strand", "strand", draw.pick(possible)],
      moments: all.slice(0, 2),
      cooldownMs: 2 * world.agentTimeoutMs,
    };
  }
  if (draw.chance(0.75)) return draw.pick([...themes, overtaking]);
  const all = draw.shuffle(Object.keys(moments) as Moment[]);
  return { faultTypes: [draw.pick(lastingFaults), draw.pick(possible)], moments: all.slice(0, 2) };
}

/**
 * A fault mix in which messages on a new connection overtake delayed messages on the old one. Even with this mix, the interesting
 * outcomes are rare.
 */
const overtaking: Mix = {
  faultTypes: ["breakLink"],
  moments: ["firstUpdateIsLate"],
  isStrict: true,
  backgroundFaults: ({ network }, draw) => {
    Object.assign(network.faults, { late: 0.1 + 0.2 * draw.unit(), lateMs: 10_000 + draw.int(20_000) });
  },
};

/**
 * Predefined fault mixes. Each combines faults with the situations in which they are most effective, and adds delays that make
 * those situations likely.
 */
const themes: readonly Mix[] = [
  { faultTypes: ["lastMinute", "lastMinute", "crashAgent", "reboot"], moments: ["masterGivesUpAgent", "masterGivesUpFramework"] },
  {
    faultTypes: ["dyingDisk"],
    moments: ["instanceProvisioned", "instanceProvisioned", "containerLaunches", "containerIsKilled"],
    backgroundFaults: ({ slowness: { maxMs } }, draw) => {
      maxMs.slowRecovery = 5_000 + draw.int(30_000);
      maxMs.slowLaunch = 1_000 + draw.int(10_000);
    },
  },
  {
    faultTypes: ["freeze", "crashUnseen", "crashMaster"],
    moments: ["agentRegisters", "agentLooksForMaster", "agentRecovers"],
    backgroundFaults: ({ slowness: { maxMs } }, draw) => {
      maxMs.slowRecovery = 5_000 + draw.int(30_000);
      maxMs.slowCommit = 500 + draw.int(5_000);
    },
  },
  {
    faultTypes: ["crashAgentMidBatch", "crashAgentMidBatch", "crashAgent", "reboot", "breakExecutor"],
    moments: ["executorStarts", "executorIsAway", "executorIsKilled", "groupStarts"],
    backgroundFaults: ({ slowness: { maxMs } }, draw) => {
      maxMs.slowRecovery = 500 + draw.int(10_000);
    },
  },
  overtaking,
];

const lastingFaults: readonly PointFault[] = [
  "crashUnseen",
  "reboot",
  "oneWayPartition",
  "freeze",
  "freeze",
  "fullDisk",
  "breakLink",
];
