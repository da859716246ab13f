export { agentOptionsFromFlags } from "./agent-options-from-flags.ts";
export { type AgentOptions } from "./agent-options.ts";
export { type AgentDaemon, startAgent } from "./server.ts";
