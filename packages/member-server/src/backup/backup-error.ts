import { ClusterError } from "../cluster-error.ts";

/** A failed backup or restore. Because it has an exit status, a command prints it without a stack trace. */
export class BackupError extends ClusterError {
  readonly exitStatus = 1;
}
