import { marathonFlags } from "@mesolite/marathon-server/flags";
import type { DaemonProgram } from "./daemon-program.ts";

export const marathon: DaemonProgram<typeof marathonFlags> = {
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
