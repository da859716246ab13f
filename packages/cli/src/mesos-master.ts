// mesos-master: a master daemon, with Mesos's flags.
import { masterService } from "@mesolite/master-server/service";
import { runDaemon } from "./daemon/run-daemon.ts";

await runDaemon(masterService);
