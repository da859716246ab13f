/** The outcomes of apps with a `lifecycle`. An instance that has ended is removed, so that it holds nothing, and is counted here. */
import type { App } from "../runspec/app/app.ts";

export interface Completion {
  readonly appId: string;
  /** The record says nothing about any other configuration. */
  readonly configVersion: string;
  /** The instances that need no further task. */
  readonly complete: number;
  /** The instances that have failed with no retry left. */
  readonly failed: number;
  readonly retries: number;
  /** For a sidecar, the outcome beside each task of its owner. */
  readonly byOwnerTask?: Readonly<Record<string, "complete" | "failed">> | undefined;
  /** Why a migration counts as complete although it has not succeeded. */
  readonly skipped?: "notRun" | "optional" | undefined;
  readonly atMs: number;
  /** The outcome of the last task, such as `Container exited with status 3`. */
  readonly message: string;
  readonly taskId?: string | undefined;
  readonly agentId?: string | undefined;
  readonly host?: string | undefined;
}

export interface CompletionView {
  readonly completions: ReadonlyMap<string, Completion>;
}

export function completionOf({ completions }: CompletionView, app: App): Completion | undefined {
  const record = app.lifecycle && completions.get(app.id);
  return record && record.configVersion === app.versionInfo.lastConfigChangeAt ? record : undefined;
}

/** Returns the number of instances that are complete or have failed. */
export function endedOf(state: CompletionView, app: App): number {
  const record = completionOf(state, app);
  return record ? Math.min(app.instances, record.complete + record.failed) : 0;
}

/** Returns the definition with the number of instances that should still run. */
export function withoutEnded(state: CompletionView, app: App): App {
  const ended = endedOf(state, app);
  return ended === 0 ? app : { ...app, instances: app.instances - ended };
}

export function hasFailed(state: CompletionView, app: App): boolean {
  return app.instances > 0 && (completionOf(state, app)?.failed ?? 0) > 0;
}
