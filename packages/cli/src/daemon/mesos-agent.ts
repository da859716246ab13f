import { agentFlags } from "@mesolite/agent-server/flags";
import { mesosVersionText } from "./run-daemon.ts";
import type { DaemonProgram } from "./daemon-program.ts";

export const mesosAgent: DaemonProgram<typeof agentFlags> = {
  names: ["mesos-agent", "mesos-slave"],
  specs: agentFlags,
  style: "stout",
  version: mesosVersionText,
  brokenStatus: 1,
  start: async (flags, log) => {
    const { agentOptionsFromFlags, startAgent } = await import("@mesolite/agent-server");
    return startAgent(await agentOptionsFromFlags(flags, log));
  },
};
