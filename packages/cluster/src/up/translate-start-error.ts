import { InUseError, StartError } from "@mesolite/service";
import type { PartName } from "./up-options.ts";

/** The options of `up` that stand for flags of the daemons. */
const options: Readonly<Record<string, string | Readonly<Record<PartName, string>>>> = {
  work_dir: "--dir",
  runtime_dir: "--dir",
  fetcher_cache_dir: "--dir",
  log_dir: "--dir",
  data_dir: "--dir",
  http_port: "--marathon-port",
  port: { master: "--master-port", agents: "--agent-port", marathon: "--marathon-port" },
};

/** A daemon's error about its own flags as one about the options that the person typed. */
export function translateStartError(part: PartName, dir: string, error: StartError): StartError {
  if (error instanceof InUseError)
    return new StartError(
      `The cluster in ${dir} is already running${error.holder}: stop it first, or choose another directory with --dir`,
      1,
      error.code,
    );
  const sentence = error.message.replace(/--(\w+)(?![\w-])/g, (flag, name: string) => {
    const option = options[name];
    return typeof option === "string" ? option : (option?.[part] ?? flag);
  });
  return new StartError(sentence, error.exitStatus, error.code);
}
