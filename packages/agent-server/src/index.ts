export { agentOptionsFromFlags } from "./agent-options-from-flags.ts";
export { type AgentOptions } from "./agent-options.ts";
export { type AgentDaemon, startAgent } from "./server.ts";
export { setUpVolumeDisk } from "./volumes/volume-disk/set-up-volume-disk.ts";
