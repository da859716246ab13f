/** What whoever takes a state over should know beforehand. */
export interface Remark {
  /**
   * ends: running tasks that our Marathon would kill, since it knows nothing of them. lacks: an app
   * whose tasks go on, and whose next ones would start without something that it asks for. orphans: persistent volumes that lose their owner. lost:
   * what can't be taken over and harms nothing that runs. differs: what will be otherwise.
   */
  readonly kind: "ends" | "lacks" | "orphans" | "lost" | "differs";
  /** An app's id, or what it is. */
  readonly about: string;
  readonly text: string;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
