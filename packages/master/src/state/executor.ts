import type { ExecutorInfo, Resource } from "@mesolite/wire";

/** A custom or default executor on one agent. Command tasks have no record, because the agent generates their executor. */
export interface ExecutorRecord {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly info: ExecutorInfo;
  readonly role: string;
  readonly resources: readonly Resource[];
}
