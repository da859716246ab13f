import type { MasterEvent, Reply } from "@mesolite/master";

/** The part of the test world that fake agents, drivers and schedulers use. */
export interface TestEnvironment {
  readonly nowMs: number;
  readonly schedulers: Map<string, unknown>;
  newId(prefix: string): string;
  step(event: MasterEvent): unknown;
  ask(event: Extract<MasterEvent, { requestId: string }>): Reply;
  settle(): void;
}
