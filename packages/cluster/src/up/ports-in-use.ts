import { once } from "node:events";
import { createServer } from "node:net";
import { listenFault } from "@mesolite/net";
import { portHolderText, StartError } from "@mesolite/service";
import { agentIp, masterIp, type UpOptions } from "./up-options.ts";

/** Somebody else listens there. */
export interface Taken {
  /** `127.0.0.1:5050` */
  readonly address: string;
  readonly sentence: string;
}

/** All at once: who starts a second cluster is not to learn of one port after the other. */
export async function portsInUse({ masterPort, agentPort, marathonPort, agents }: UpOptions): Promise<readonly Taken[]> {
  const wanted = [
    { ip: masterIp, port: masterPort, flag: "--master-port" },
    ...Array.from({ length: agents }, (_, index) => ({ ip: agentIp(index), port: agentPort + index, flag: "--agent-port" })),
    { ip: masterIp, port: marathonPort, flag: "--marathon-port" },
  ];
  const found = await Promise.all(
    wanted.map(async ({ ip, port, flag }): Promise<readonly Taken[]> => {
      const error = await tryListening(ip, port);
      if (error?.code !== "EADDRINUSE") return []; // Whatever else is wrong the part itself says.
      const sentence = listenFault(error, ip, port, { address: "", port: flag }, portHolderText(port));
      return [{ address: `${ip}:${port}`, sentence }];
    }),
  );
  return found.flat();
}

async function tryListening(ip: string, port: number): Promise<NodeJS.ErrnoException | undefined> {
  const server = createServer();
  try {
    await once(server.listen(port, ip), "listening");
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
  await new Promise((resolve) => server.close(resolve));
  return undefined;
}

/** A part that could not start for its port names only that one. */
export function namingAll(taken: readonly Taken[], error: unknown): unknown {
  const isForPort = error instanceof StartError && error.code === "addressInUse" && taken.length > 0;
  return isForPort ? new StartError(taken.map(({ sentence }) => sentence).join("\n"), error.exitStatus, error.code) : error;
}
