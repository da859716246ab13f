// Entry point of `mesos-master`.
import { masterService } from "@mesolite/master-server/service";
import { runDaemon } from "./daemon/run-daemon.ts";

await runDaemon(masterService);
