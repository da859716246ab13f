/** A project's records of its secrets and variables. No route returns them. */
import type { LocalValue } from "@mesolite/api";

/** A supplier is a named token, the ID of a checkout, or the project's repository. */
export interface Suppliers {
  /** By the name of the secret. `addedAt` is when the last supplier was added. */
  readonly secrets: Readonly<Record<string, { readonly ids: readonly string[]; readonly addedAt: string }>>;
  /** The suppliers that have released the project with all of `values`. */
  readonly variables: readonly string[];
  /** The values from env files outside the repository. Absent until a supplier has sent them. */
  readonly values?: readonly LocalValue[] | undefined;
}

/** A field that a stored variable has filled in some release, and that a rollback can therefore bring back. */
export interface FilledField {
  readonly appId: string;
  readonly variable: string;
  readonly field: string;
  /** Whether the field was an environment variable with exactly that value. */
  readonly isCopy: boolean;
  /** The version of the first release in which the variable no longer filled the field. */
  readonly until?: string | undefined;
}
