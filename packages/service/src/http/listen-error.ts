import { listenFault } from "@mesolite/net";
import { StartError } from "../lifecycle/daemon.ts";
import { portHolderText } from "../lifecycle/process-info.ts";

/** A daemon that can't listen does not start. */
export function listenError(
  error: unknown,
  daemon: string,
  host: string,
  port: number,
  flags: { readonly address: string; readonly port: string },
  exitStatus = 1,
): StartError {
  const holder = (error as { readonly code?: string }).code === "EADDRINUSE" ? portHolderText(port) : "";
  return new StartError(`${daemon}: ${listenFault(error, host, port, flags, holder)}`, exitStatus);
}
