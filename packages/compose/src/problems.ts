/** The errors and warnings of a conversion. They are collected, so that one run reports everything that must be changed. */
import { BudgetExceeded, ExpansionBudget } from "./expansion-budget.ts";

/** The position of a value in a Compose file or an env file. */
export interface Position {
  readonly file: string;
  readonly line: number;
  /** The keys that lead to the value, such as `services.web.ports`. Empty if there are none. */
  readonly path: string;
}

export interface Problem extends Position {
  readonly severity: "error" | "warning";
  readonly message: string;
}

/** Ends the conversion of one value. `Problems.attempt` records it. */
export class InvalidValue extends Error {
  readonly position: Position;

  constructor(position: Position, message: string) {
    super(message);
    this.position = position;
  }
}

/** A message can quote a value of any length. */
const maxMessageLength = 1000;

export class Problems {
  /** It is here because every step of a conversion has this object. */
  readonly budget: ExpansionBudget = new ExpansionBudget();
  /** The key omits the path, so a value that several services share through an anchor or `extends` is reported once. */
  readonly #found = new Map<string, Problem>();

  warn(position: Position, message: string): void {
    this.#add("warning", position, message);
  }

  error(position: Position, message: string): void {
    this.#add("error", position, message);
  }

  /** Returns the result of `convert`, or records its error and returns undefined. */
  attempt<T>(convert: () => T): T | undefined {
    return this.#catching(convert, ({ position, message }) => this.error(position, message));
  }

  /** Like `attempt`, for a whole conversion. If that exceeds its budget, no other problem is reported. */
  conclude<T>(convert: () => T): T | undefined {
    try {
      return this.attempt(convert);
    } catch (error) {
      if (!(error instanceof BudgetExceeded)) throw error;
      this.#found.clear();
      this.#found.set("", { ...error.position, path: "", severity: "error", message: error.message });
      return undefined;
    }
  }

  /** Like `attempt`, but records a warning. */
  tolerate<T>(convert: () => T): T | undefined {
    return this.#catching(convert, ({ position, message }) => this.warn(position, `ignored: ${message}`));
  }

  #catching<T>(convert: () => T, record: (error: InvalidValue) => void): T | undefined {
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof InvalidValue)) throw error;
      record(error);
      return undefined;
    }
  }

  get hasErrors(): boolean {
    return [...this.#found.values()].some(({ severity }) => severity === "error");
  }

  sorted(): readonly Problem[] {
    return [...this.#found.values()].toSorted((a, b) => (a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1));
  }

  #add(severity: Problem["severity"], { file, line, path }: Position, text: string): void {
    this.budget.spend({ file, line }, path.length + text.length);
    const message = text.length > maxMessageLength ? `${text.slice(0, maxMessageLength)}…` : text;
    const key = JSON.stringify([file, line, path.split(".").at(-1), message]);
    if (!this.#found.has(key)) this.#found.set(key, { severity, file, line, path, message });
  }
}

export function problemLine({ severity, file, line, path, message }: Problem): string {
  return `${file}, line ${line}: ${severity}: ${path === "" ? "" : `${path}: `}${message}`;
}
