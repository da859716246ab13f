/** The result of the last scheduled check of the backup repository. It is stored, so that a new leader continues from it. */
export interface RepositoryCheck {
  readonly location: string;
  /** The wall-clock time at which the check ended. */
  readonly atMs: number;
  /** What an administrator must know. It names no volume. */
  readonly problem?: string | undefined;
  /** The snapshots that cannot be restored. */
  readonly damagedIds: readonly string[];
  /** When a part of the data was last read, or the schedule began, and the number of that part. */
  readonly read?: { readonly atMs: number; readonly part: number } | undefined;
  /** The packs that have the right size and the wrong content, until they are repaired. A new backup might refer to them. */
  readonly corruptPacks?: readonly string[] | undefined;
  /** The last damage that was found. */
  readonly damage?: { readonly atMs: number; readonly text: string; readonly isRepaired: boolean } | undefined;
  /** An error of `restic check` for which there is no automatic repair. */
  readonly otherError?: string | undefined;
}
