import { resolve } from "node:path";
import { setUpVolumeDisk } from "@mesolite/agent-server";
import { errorMessage, parseBytes } from "@mesolite/base";
import { layoutOf, readMachineConfig } from "@mesolite/member-server";
import { localAgent, withSetupLock } from "@mesolite/machine-setup";
import { machineDirOf } from "../contexts/machine-context.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { print, writeErr } from "../terminal/print.ts";

export interface VolumeDiskOptions extends ConfirmOptions {
  readonly dir?: string;
  readonly device?: string;
  readonly size?: string;
}

export async function volumeDisk(options: VolumeDiskOptions): Promise<void> {
  const { device, size } = options;
  const bytes = size === undefined ? undefined : parseBytes(size.toUpperCase().replace(/(?<=[KMGT])(IB)?$/, "B"));
  if (bytes && !bytes.ok) throw new CommandError(`--size: ${bytes.error}`);
  const target = device === undefined ? bytes && { sizeBytes: bytes.value } : { device: resolve(device) };
  if (process.getuid?.() !== 0) throw new CommandError("This command mounts a file system, so it needs root. Use sudo");
  const layout = layoutOf(machineDirOf(options.dir));
  const config = await readMachineConfig(layout);
  if (!config)
    throw new CommandError(
      `${layout.dir} is not set up. Run the command on a machine from init or join. For any other agent, put its work directory on XFS`,
    );
  const agent = await localAgent(layout, config);
  const summary = await withSetupLock(layout, () =>
    setUpVolumeDisk(agent.workDir, target, {
      report: (line) => writeErr(`${line}\n`),
      confirm: () => requireConfirmation("Move the volumes?", "Nothing was changed.", options),
      stopAgentAndTasks: agent.stopWithTasks,
      restartAgent: agent.restart,
    }),
  ).catch((error: unknown) => {
    throw error instanceof CommandError ? error : new CommandError(errorMessage(error));
  });
  await print(`${summary}\n`);
}
