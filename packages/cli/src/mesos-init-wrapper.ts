// mesos-init-wrapper: starts a master or an agent with flags from files in /etc, like the services of Mesosphere's packages.
import { mesosVersionText } from "@mesolite/service/define-service";
import { runDaemon } from "./daemon/run-daemon.ts";
import { mesosSettings } from "./settings/mesos-settings.ts";
import { readSettings } from "./settings/read-settings.ts";
import { surviveOutputErrors, writeErr, writeOut } from "./terminal/print.ts";

const usage = `Usage: mesos-init-wrapper master|slave|agent [flags]

Starts mesos-master, mesos-slave or mesos-agent with flags from these files:

  /etc/mesos/zk                     address of the masters' ZooKeeper: zk://HOST:2181/mesos
  /etc/default/mesos                variables for both: LOGS, ULIMIT, IP, MESOS_*
  /etc/default/mesos-master         variables for the master: ZK, PORT, CLUSTER
  /etc/default/mesos-slave          variables for the agent: MASTER, ISOLATION
  /etc/mesos-master/FLAG            one file per flag, which contains the value: quorum, hostname …
  /etc/mesos-slave/FLAG
  /etc/mesos-slave/?FLAG, ?no-FLAG  a boolean flag; the content of the file is ignored
  /etc/mesos-slave/attributes/NAME  one file per attribute; likewise resources/NAME

Flags on the command line override the files. Set MESOLITE_ETC=DIR to read from DIR instead of /etc.
`;

surviveOutputErrors();
const [daemon = "", ...typed] = process.argv.slice(2);
switch (daemon) {
  case "master":
  case "slave":
  case "agent": {
    process.argv.splice(1, Infinity, `mesos-${daemon}`, ...typed);
    const before = readSettings((root, env) => mesosSettings(daemon, root, env, typed));
    if (daemon === "master") await runDaemon((await import("@mesolite/master-server/service")).masterService, before);
    else await runDaemon((await import("@mesolite/agent-server/service")).agentService, before);
    break;
  }
  case "--version":
    writeOut(`${mesosVersionText}\n`);
    break;
  case "--help":
  case "-h":
    writeOut(usage);
    break;
  default:
    writeErr(usage);
    process.exitCode = 1;
}
