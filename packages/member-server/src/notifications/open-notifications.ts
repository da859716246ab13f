import { must } from "@mesolite/base";
import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { abandonable } from "../loops.ts";
import { notificationRoutes } from "./notification-routes.ts";
import { Notifier } from "./notifier.ts";
import { QuorumReporter } from "./quorum-reporter.ts";

interface Notifications extends Feature<keyof typeof notificationRoutes> {
  /** Waits until the deliveries in progress are recorded. */
  settled(): Promise<void>;
}

/** Without a channel, the loops wait for a change of the cluster state. */
const idleMs = 3_600_000;

export function openNotifications({ identity, replica, master, link, loops, log }: FeatureParts): Notifications {
  const notifier = master && new Notifier(master);
  const hasQuorum = (): boolean => master?.store.hasQuorum ?? !link.hasLostMasters;
  const reporter = new QuorumReporter({ identity, replica, hasQuorum, log });
  const isIdle = (): boolean => !(notifier ? replica.state.notifications : replica.view.quorumDuty)?.channels.length;
  const start = (purpose: string, intervalMs: () => number, check: (signal: AbortSignal) => Promise<void>): void => {
    // A check may be waiting for a dead machine.
    const wake = loops.start(purpose, () => (isIdle() ? idleMs : intervalMs()), abandonable(check));
    let wasIdle = isIdle();
    replica.onChange(() => {
      if (wasIdle) wake();
      wasIdle = isIdle();
    });
  };
  start(
    "report on the quorum",
    () => 3_000,
    () => reporter.check(),
  );
  if (notifier)
    start(
      "send notifications",
      () => notifier.intervalMs,
      (signal) => notifier.check(signal),
    );
  return {
    routes: (context) =>
      bindRoutes(notificationRoutes, { ...context, notifier: must(notifier, "notifier"), waiting: new Set<string>() }),
    settled: async () => notifier?.settled(),
  };
}
