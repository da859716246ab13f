// mesos-local: runs a master and agents in one process, and accepts the flags of both.
import { localFlags } from "@mesolite/cluster";
import { mesosVersionText } from "@mesolite/service/define-service";
import { runDaemon } from "./daemon/run-daemon.ts";

await runDaemon({
  programs: ["mesos-local"],
  flags: localFlags,
  version: mesosVersionText,
  start: async (flags, log) => (await import("@mesolite/cluster/local")).startLocal(flags, log),
});
