// mesos-agent, and mesos-slave, its old name: an agent daemon, with Mesos's flags.
import { agentService } from "@mesolite/agent-server/service";
import { runDaemon } from "./daemon/run-daemon.ts";

await runDaemon(agentService);
