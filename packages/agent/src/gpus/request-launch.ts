import type { LaunchContainer } from "../state/effect.ts";
import { log, type Turn } from "../state/turn.ts";
import { isUsedElsewhere } from "./gpu-holders.ts";

/** Requests the launch of a container, or defers it while a terminating container still has one of its GPUs. */
export function requestLaunch(turn: Turn, launch: Omit<LaunchContainer, "kind">): void {
  const { state } = turn;
  const { containerId, taskId, gpus } = launch.spec;
  if (state.deferredLaunches.has(containerId)) return;
  const effect: LaunchContainer = { kind: "launchContainer", ...launch };
  if (!gpus || !isUsedElsewhere(state, containerId, gpus)) return void turn.effects.push(effect);
  state.deferredLaunches.set(containerId, effect);
  log(turn, "info", `The launch of ${taskId} waits until another container has released its GPUs`);
}
