import { daemons } from "@mesolite/base/daemons";
import { defineService, mesosVersionText } from "@mesolite/service/define-service";
import { agentFlags } from "./flags.ts";

export const agentService = defineService({
  name: "agent",
  title: "Mesos agent",
  programs: ["mesos-agent", "mesos-slave"],
  version: mesosVersionText,
  flags: agentFlags,
  async start(flags, log, overrides) {
    const { agentOptionsFromFlags, startAgent } = await import("./index.ts");
    const { VolumeDisk } = await import("@mesolite/service/volume-disk");
    if (flags.work_dir) await new VolumeDisk(flags.work_dir).awaitUnlocked();
    return startAgent({ ...(await agentOptionsFromFlags(flags, log)), ...overrides });
  },
  reference: {
    intro:
      "`mesos-agent` (also installed as `mesos-slave`) accepts the flags of Apache Mesos 1.12, and some that are specific to Mesolite.",
    example: "mesos-agent --work_dir=/var/lib/mesos --master=master1:5050 --containerizers=mesos,docker",
  },
  up: {
    defaultPort: daemons.agent.ports.port.default,
    portFlag: "port",
    portHelp: "port of the first agent",
    env: ({ ip, port, dir, master, marathon }) => ({
      MESOS_IP: ip,
      MESOS_ADVERTISE_IP: ip,
      MESOS_HOSTNAME: ip,
      MESOS_PORT: String(port),
      MESOS_MASTER: master,
      MESOS_MARATHON: marathon,
      MESOS_WORK_DIR: dir,
      // Disable systemd support, because a temporary cluster does not run as a system service.
      MESOS_SYSTEMD_ENABLE_SUPPORT: "false",
      MESOS_PRIVATE_PORTS: "compose",
      MESOS_ENFORCE_CONTAINER_DISK_QUOTA: "true",
      // A short backoff is safe here: there are too few agents to overload the master by registering at the same time.
      MESOS_REGISTRATION_BACKOFF_FACTOR: "20ms",
      // Allow the agent's resources to change between runs, because they depend on the number of agents and on the machine's
      // memory.
      MESOS_RECONFIGURATION_POLICY: "any",
    }),
  },
  security: {
    authenticationFlags: {
      authenticate_http_readwrite: "run commands in its containers, and kill them",
      authenticate_http_readonly: "read the logs and files of its tasks",
      authenticate_http_executors: "impersonate executors and receive the secrets of their tasks",
    },
    tlsSetting: "LIBPROCESS_SSL_ENABLED",
    exampleCommand: "mesos-agent --master=HOST:5050 …",
  },
});
