import type { ComponentName } from "@mesolite/api";
import { ChildRunner } from "./child-runner.ts";
import { prepareResolver } from "./prepare-resolver.ts";
import type { ProcessSpec } from "./process-spec.ts";
import type { Runner, RunnerOptions } from "./runner.ts";
import { Systemd } from "./systemd.ts";
import { SystemdRunner } from "./systemd-runner.ts";
import { UnprivilegedRunner } from "./unprivileged/unprivileged-runner.ts";

export function openRunner(options: RunnerOptions): Runner {
  const runner =
    options.config.supervisor === "systemd" ? new SystemdRunner(options, new Systemd()) : new ForegroundRunner(options);
  return process.getuid?.() === 0 ? new UnprivilegedRunner(runner, options) : runner;
}

/** Publishes the resolver before the agent starts. Under systemd, the start of the DNS server's unit waits for that. */
class ForegroundRunner extends ChildRunner {
  #resolverPrepared: Promise<void> | undefined;

  override async ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    if (name === "dns") await (this.#resolverPrepared ??= prepareResolver(spec));
    return super.ensure(name, spec);
  }
}
