import { marathonFlags } from "@mesolite/runtime";
import type { DaemonProgram } from "./daemon-program.ts";

export const marathon: DaemonProgram = {
  names: ["marathon"],
  specs: marathonFlags,
  style: "marathon",
  version: "1.11.24",
  brokenStatus: 107,
  start: async (flags, log) => {
    const { marathonOptionsFromFlags, startMarathon } = await import("@mesolite/marathon-server");
    return startMarathon(marathonOptionsFromFlags(flags, log));
  },
};
