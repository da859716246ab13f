/**
 * Limits the total work of one conversion. Variables, aliases, `extends`, `include` and env files multiply each other, so a limit
 * on each of them does not keep a small project from exhausting the memory. Each step pays for the values that it copies.
 */

interface Position {
  readonly file: string;
  readonly line: number;
}

/** In characters. A project with 70 services that share their settings uses about a tenth. */
const total = 32_000_000;
/** The cost of a value in addition to its text. */
const perValue = 50;

/** Ends the whole conversion, unlike `InvalidValue`. */
export class BudgetExceeded extends Error {
  readonly position: Position;

  constructor({ file, line }: Position) {
    super(
      `the project is too large: its variables, aliases, extends, includes and env files expand to more than ${total / 1e6} MB. Use large values in fewer places, or split the project`,
    );
    this.position = { file, line };
  }
}

/** Each method throws `BudgetExceeded`. */
export class ExpansionBudget {
  #remaining = total;

  spend(position: Position, characters: number, values = 1): void {
    this.#remaining -= characters + values * perValue;
    if (this.#remaining < 0) throw new BudgetExceeded(position);
  }

  spendOnJson(position: Position, value: unknown): void {
    this.spend(position, typeof value === "string" ? value.length : 0, value === undefined ? 0 : 1);
    if (typeof value === "object" && value !== null) for (const child of Object.values(value)) this.spendOnJson(position, child);
  }
}
