import type { Random } from "@mesolite/base";
import type { AgentNode } from "../nodes/agent-node.ts";
import { slowKinds } from "../platform/slowness.ts";
import type { World } from "../world.ts";
import { drawMix, type Mix } from "./fault-mix.ts";
import { electionFaults, injectFault, pointFaults } from "./inject.ts";
import { moments } from "./timed-faults.ts";

/** Background faults, which occur at random throughout the fault phase. Each occurrence is counted. */
const backgroundFaults = ["loss", "late", "duplicate", "unknownOutcome", ...slowKinds] as const;
/**
 * Faults that are not injected directly but result from other faults: a reordered message, a rejected commit, a commit that a
 * crash leaves partly written, and a loss of leadership.
 */
const consequences = ["reorder", "refusedCommit", "tornCommit", "deposed"] as const;

export const faultKinds = [...pointFaults, ...electionFaults, ...backgroundFaults, ...consequences] as const;
export type Fault = (typeof faultKinds)[number];

/** Injects faults for `durationMs`. */
export function runFaultPhase(world: World, draw: Random, durationMs: number, faults: Record<Fault, number>): void {
  const { network, queue, sessionFaults, slowness } = world;
  const endMs = queue.nowMs + durationMs;
  const mix = drawMix(world, draw);
  drawBackgroundFaults(world, draw);
  mix.backgroundFaults?.(world, draw);
  const hasLoss = network.faults.loss > 0;
  while (queue.nowMs < endMs) {
    const agent = mix.isStrict || draw.chance(0.5) ? waitForMoment(world, draw, mix) : passTime(world, draw);
    if (!agent || mix.faultTypes.length === 0) continue;
    // Sometimes inject two faults together, because concurrent faults interact in ways that sequential ones do not.
    for (let left = draw.chance(0.7) ? 1 : 2; left > 0; left--) {
      const kind = draw.pick(mix.faultTypes);
      faults[kind]++;
      world.trace.note(`FAULT ${kind}`);
      injectFault({ world, draw, untilMs: endMs }, kind, agent);
    }
    if (mix.cooldownMs !== undefined && draw.chance(0.7)) world.run(Math.min(draw.int(mix.cooldownMs), endMs - queue.nowMs));
  }
  const { lost, late, duplicated, reordered } = network.counts;
  faults.loss += hasLoss ? lost : 0;
  faults.late += late;
  faults.duplicate += duplicated;
  faults.reorder += reordered;
  faults.unknownOutcome += sessionFaults.resets;
  for (const kind of slowKinds) faults[kind] += slowness.counts[kind];
  for (const { contender } of world.contenders) faults.deposed += contender?.depositions ?? 0;
  for (const { process } of world.daemons) {
    faults.refusedCommit += process.refusedCommits;
    faults.tornCommit += process.disk.tears;
  }
}

function drawBackgroundFaults({ network, sessionFaults, slowness }: World, draw: Random): void {
  if (draw.chance(0.6)) network.faults.loss = draw.unit() * 0.1;
  if (draw.chance(0.6)) Object.assign(network.faults, { late: draw.unit() * 0.2, lateMs: 10 + draw.int(20_000) });
  if (draw.chance(0.6)) network.faults.duplicate = draw.unit() * 0.1;
  if (draw.chance(0.6)) sessionFaults.reset = draw.unit() * 0.1;
  if (draw.chance(0.4)) slowness.maxMs.slowCall = 50 + draw.int(8_000);
  if (draw.chance(0.4)) slowness.maxMs.slowCommit = 50 + draw.int(draw.chance(0.2) ? 30_000 : 5_000);
  if (draw.chance(0.6)) slowness.maxMs.slowRecovery = 1_000 + draw.int(60_000);
  if (draw.chance(0.5)) slowness.maxMs.slowLaunch = 1_000 + draw.int(60_000);
  if (draw.chance(0.4)) slowness.maxMs.slowLeaderDetection = 1_000 + draw.int(60_000);
}

/**
 * Runs the simulation for the interval between two faults.
 * @returns a random agent
 */
function passTime(world: World, draw: Random): AgentNode {
  world.run(1000 + draw.int(30_000));
  return draw.pick(world.agents);
}

/** The interval for checking whether an awaited situation has occurred. Situations that last less than this may be missed. */
const pollIntervalMs = 20;

/**
 * Picks one of the situations in the mix's `moments`, and runs the simulation until that situation occurs. The wait is limited to
 * the usual gap between faults.
 * @returns the affected agent. If the situation did not occur, returns a random agent, or undefined if the mix has `isStrict` set
 */
function waitForMoment(world: World, draw: Random, { moments: wanted, isStrict }: Mix): AgentNode | undefined {
  const { queue } = world;
  const moment = draw.pick(wanted);
  const untilMs = queue.nowMs + 1000 + draw.int(30_000);
  world.run(draw.int(5_000));
  while (queue.nowMs < untilMs) {
    const agent = moments[moment](world);
    if (agent) return agent;
    world.run(pollIntervalMs);
  }
  return isStrict ? undefined : draw.pick(world.agents);
}
