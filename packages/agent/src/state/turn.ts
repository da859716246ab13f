import type { Random, TurnOf } from "@mesolite/base";
import type { AgentEffect } from "./effect.ts";
import type { AgentOutbound } from "./message.ts";
import type { AgentState } from "./agent-state.ts";

export { clearTimer, finishTurn, log, put, setTimer } from "@mesolite/base";

/** The context for handling one event: the agent's state, the current time and the effects requested so far. */
export interface Turn extends TurnOf<AgentState, AgentEffect> {
  readonly random: Random;
}

export function send(turn: Turn, to: string, message: AgentOutbound): void {
  turn.effects.push({ kind: "send", to, message });
}
