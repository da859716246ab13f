// mesos-local: a master and agents in one process, with the flags of both.
import { localFlags } from "@mesolite/cluster";
import { mesosVersionText, runDaemon } from "./daemon/run-daemon.ts";

await runDaemon({
  names: ["mesos-local"],
  specs: localFlags,
  style: "stout",
  version: mesosVersionText,
  brokenStatus: 1,
  start: async (flags, log) => (await import("@mesolite/cluster/local")).startLocal(flags, log),
});
