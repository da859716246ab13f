/** Lets a command on the machine stop the agent. Its supervisor then starts it again. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  adoptedAgent,
  identityOf,
  type Layout,
  type MachineConfig,
  operatorFlag,
  runningConfig,
  runningPid,
  stopProcess,
  Systemd,
  unitOf,
} from "@mesolite/member-server/parts";

export interface LocalAgent {
  readonly workDir: string;
  /** Stops the tasks as in a shutdown of the machine, and waits until the agent has exited. The agent limits that time. */
  readonly stopWithTasks: () => Promise<void>;
  readonly restart: () => Promise<void>;
}

const pollIntervalMs = 50;

export async function localAgent(layout: Layout, config: MachineConfig): Promise<LocalAgent> {
  const { flags } = await runningConfig(layout, config);
  const findPid = async (): Promise<number> =>
    config.supervisor === "systemd"
      ? Number(await new Systemd().run("show", "--property=MainPID", "--value", unitOf("agent")))
      : (runningPid(layout.pidFile("agent")) ?? 0);
  return {
    workDir: operatorFlag(flags, "agent", "work_dir") ?? adoptedAgent(layout)?.workDir ?? layout.workDir("agent"),
    async stopWithTasks() {
      const pid = await findPid();
      const identity = identityOf(pid);
      if (identity === undefined) throw new Error('The agent is not running, so it cannot stop its tasks. Run "mesolite doctor"');
      process.kill(pid, "SIGPWR");
      while (identityOf(pid) === identity) await sleep(pollIntervalMs);
    },
    restart: async () => stopProcess(identityOf(await findPid()) ?? ""),
  };
}
