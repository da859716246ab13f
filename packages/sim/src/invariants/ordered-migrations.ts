import type { ContainerSpec, Exit } from "@mesolite/base";
import { Violation } from "../violation.ts";

/** A container on a simulated machine. Its fields change as it runs. */
interface Observed {
  readonly spec: Pick<ContainerSpec, "environment">;
  readonly phase: string;
  readonly exit: Exit;
}

/** Checks on the machines that migrations run one at a time, once, in the order of their releases, and before their dependants. */
export class OrderedMigrations {
  /** By release. */
  readonly runs = new Map<number, Observed>();
  /** The releases whose dependant has started. */
  readonly served = new Set<number>();

  /** @throws Violation */
  check(containers: readonly Observed[]): void {
    const running = (name: string): (readonly [number, Observed])[] =>
      containers.flatMap((one) => {
        const release = one.spec.environment[name];
        return one.phase === "running" && release !== undefined ? [[Number(release), one] as const] : [];
      });
    const migrations = running("MIGRATES");
    if (migrations.length > 1) throw new Violation("migrations", "two migrations run at the same time");
    for (const [release, container] of migrations) {
      if (this.runs.get(release) === container) continue;
      const last = Math.max(...this.runs.keys());
      if (release <= last) throw new Violation("migrations", `migration ${release} has started after migration ${last}`);
      this.runs.set(release, container);
    }
    for (const [release] of running("SERVES")) {
      const exit = this.runs.get(release)?.exit;
      if (exit?.kind !== "exited" || exit.code !== 0)
        throw new Violation("migrations", `release ${release} serves, but its migration has not succeeded`);
      this.served.add(release);
    }
  }
}
