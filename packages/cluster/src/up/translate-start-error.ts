import { InUseError, StartError } from "@mesolite/service";
import { type ServiceName, serviceNamed } from "../services.ts";
import { portOptionOf } from "./up-options.ts";

/** The flags of the daemons that `up` derives from `--dir`. */
const directoryFlags: ReadonlySet<string> = new Set(["work_dir", "runtime_dir", "fetcher_cache_dir", "log_dir", "data_dir"]);

/** Replaces the daemon's flags in an error message with the options of `up` that the user can change. */
export function translateStartError(service: ServiceName, dir: string, error: StartError): StartError {
  const { exitStatus, code } = error;
  if (error instanceof InUseError) {
    const message = `The cluster in ${dir} is already running${error.holder}: stop it first, or choose another directory with --dir`;
    return new StartError(message, exitStatus, code);
  }
  const message = error.message.replace(/--(\w+)(?![\w-])/g, (flag, name: string) => {
    if (name === serviceNamed(service).up.portFlag) return portOptionOf(service);
    return directoryFlags.has(name) ? "--dir" : flag;
  });
  return new StartError(message, exitStatus, code);
}
