/**
 * Amounts of scalar resources in thousandths, indexed by the resource's number in {@link ResourceIndex}. A missing entry means 0.
 */
export type Amounts = readonly number[];

/** The index of an unknown resource name. It matches no column. */
export const unknownResource = -1;

/**
 * Assigns a column number to each scalar resource name. Only names from agents and operators may get a number. Names from
 * frameworks must not, because numbers are never released and each additional column slows down every evaluation.
 */
export class ResourceIndex {
  readonly names: string[] = [];
  private readonly numbers = new Map<string, number>();

  /** @param names the resource names that get the first column numbers */
  constructor(names: readonly string[] = []) {
    for (const name of names) this.numberOf(name);
  }

  /** Returns the name's column number, or {@link unknownResource}. */
  find(name: string): number {
    return this.numbers.get(name) ?? unknownResource;
  }

  numberOf(name: string): number {
    const known = this.numbers.get(name);
    if (known !== undefined) return known;
    this.numbers.set(name, this.names.length);
    return this.names.push(name) - 1;
  }

  amountsOf(quantities: ReadonlyMap<string, number>): number[] {
    const amounts: number[] = [];
    for (const [name, millis] of quantities) setAmount(amounts, this.numberOf(name), millis);
    return amounts;
  }

  /** Converts amounts to quantities by name, omitting zeros. */
  quantitiesOf(amounts: Amounts): Map<string, number> {
    const result = new Map<string, number>();
    amounts.forEach((millis, r) => {
      if (millis !== 0) result.set(this.names[r] as string, millis);
    });
    return result;
  }
}

/** Writes one amount, filling the gap with 0 so that the array stays dense. */
export function setAmount(amounts: number[], r: number, millis: number): void {
  while (amounts.length < r) amounts.push(0);
  amounts[r] = millis;
}

/** `into` += factor * `amounts`. */
export function accumulate(into: number[], amounts: Amounts, factor = 1): void {
  while (into.length < amounts.length) into.push(0);
  for (let r = 0; r < amounts.length; r++) into[r]! += factor * (amounts[r] as number);
}
