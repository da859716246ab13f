import { randomInt, randomUUID } from "node:crypto";
import type { Env } from "@mesolite/base";

/** The production environment: the system clock, the monotonic clock and the kernel's random numbers. */
export function nodeEnv(): Env {
  return {
    now: () => Date.now(),
    monotonicMs: () => performance.now(),
    randomInt: (bound) => randomInt(bound),
    newId: () => randomUUID(),
  };
}
