import { addNetns } from "../docker/netns.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

/** The cluster from examples/README.md in its own network namespace, where the commands in the example READMEs run unchanged. */
export interface Playground {
  /**
   * Runs shell lines in the repository root.
   * @throws an error with the output if a command fails
   */
  type(lines: string, timeoutMs?: number): Promise<string>;
  /** Kills the master, the agents and Marathon together, and restarts them. Tasks keep running. */
  crash(): Promise<void>;
  /** Stops the cluster and its tasks. */
  close(): Promise<void>;
}

const up = ["--agents", "3", "--resources", "cpus:4"];

/** Needs root and iproute2. */
export async function openPlayground(name: string): Promise<Playground> {
  const scratch = scratchDir(`example-${name}`);
  const network = addNetns();
  const nsenter = "/usr/bin/nsenter";
  const into = network.prefix.slice(1);
  const launch = async (): Promise<Program> => {
    const program = start(nsenter, [...into, `${repository}/bin/mesolite`, "up", "--dir", scratch.path, ...up]);
    await program.waitForOutput("Ctrl-C ends it", 60_000);
    return program;
  };
  let cluster: Program | undefined;
  const playground: Playground = {
    type: async (lines, timeoutMs = 60_000) => {
      const { status, output } = await runProgram(nsenter, [...into, "sh", "-ec", lines], { timeoutMs });
      if (status !== 0) throw new Error(`A command exited with status ${status}:\n${lines}\n${output.slice(-3000)}`);
      return output;
    },
    crash: async () => {
      await cluster?.stop("SIGKILL");
      cluster = await launch();
    },
    close: async () => {
      await cluster?.stop();
      await runProgram("mesolite", ["down", "--dir", scratch.path], { timeoutMs: 60_000 });
      network.remove();
      scratch.remove();
    },
  };
  try {
    cluster = await launch();
  } catch (error) {
    await playground.close();
    throw error;
  }
  return playground;
}
