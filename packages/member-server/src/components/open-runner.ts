import { ChildRunner } from "./child-runner.ts";
import type { Runner, RunnerOptions } from "./runner.ts";
import { Systemd } from "./systemd.ts";
import { SystemdRunner } from "./systemd-runner.ts";

export function openRunner(options: RunnerOptions): Runner {
  return options.config.supervisor === "systemd" ? new SystemdRunner(options, new Systemd()) : new ChildRunner(options);
}
