import type { MachineNetwork } from "@mesolite/base";
import type { Turn } from "../turn.ts";

export function onNetworkChanged({ state }: Turn, network: MachineNetwork | null): void {
  state.config = { ...state.config, network };
  // Agents whose offers were declined may be on the network now.
  state.agents.revision++;
  for (const role of state.subscribedRoles) state.revive.due.add(role);
}
