/** The result of the last scheduled check of the backup repository. It is stored, so that a new leader continues from it. */
export interface RepositoryCheck {
  readonly location: string;
  /** The wall-clock time at which the check ended. */
  readonly atMs: number;
  /** What an administrator must know. It names no volume. */
  readonly problem?: string | undefined;
  /** The snapshots that cannot be restored. */
  readonly damagedIds: readonly string[];
}
