import type { MarathonConfig } from "../../src/index.ts";

/** A realistic definition and its expected outcome: it either runs or is rejected with the same error as in Marathon. */
export interface Definition {
  readonly about: string;
  /** A pod if it has `containers`, a group if it has `apps` or `groups`, and otherwise an app. */
  readonly json: Readonly<Record<string, unknown>>;
  readonly flags?: Partial<MarathonConfig>;
  /** The number of tasks that eventually run. Defaults to 1. */
  readonly runs?: number;
  /** A subset of the first task's launch message, with variables and labels converted to objects. */
  readonly task?: object;
  /** The task names in launch order. */
  readonly order?: readonly string[];
  /** The hosts of all tasks. */
  readonly hosts?: readonly string[];
  /** The path and error message of the expected 422 response. */
  readonly refused?: readonly [string, string | RegExp];
}
