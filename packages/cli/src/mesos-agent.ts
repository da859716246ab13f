// Entry point of `mesos-agent` and its legacy name `mesos-slave`.
import { agentService } from "@mesolite/agent-server/service";
import { runDaemon } from "./daemon/run-daemon.ts";

await runDaemon(agentService);
