import type { ClusterErrorCode } from "@mesolite/api";
import { err, type Result } from "@mesolite/base";

/** The reason why a change of the cluster state is rejected. */
export interface Refusal {
  readonly code: ClusterErrorCode;
  readonly message: string;
}

export function refuse(code: ClusterErrorCode, message: string): Result<never, Refusal> {
  return err({ code, message });
}
