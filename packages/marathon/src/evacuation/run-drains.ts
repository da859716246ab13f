import type { AgentCheckedEvent } from "../model/agent-check.ts";
import type { Turn } from "../turn.ts";

export function resumeDrains(_turn: Turn): void {}

export function advanceDrain(_turn: Turn, _agentId: string): void {}

export function onAgentChecked(_turn: Turn, _event: AgentCheckedEvent): void {}
