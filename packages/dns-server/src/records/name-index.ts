import { type CacheLease, hasRecords, type RecordSet } from "./record-set.ts";

/** Smaller groups derive their records for each query, which keeps the memory independent of the queries. */
const minMembersToRemember = 8;
/** Queries choose the variants, so their number needs a limit. */
const maxRememberedVariants = 32;

/** The objects that share a name. */
export class NameGroup<Member> implements CacheLease {
  readonly members = new Set<Member>();
  cachedUntilMs = 0;
  #remembered: { readonly epoch: number; readonly variants: Map<string, RecordSet> } | undefined;

  /**
   * Returns records that are derived from the members, or undefined if there are none.
   * @param variantOf returns the key under which a large group remembers the records
   * @param epoch must change whenever an input of `derive` other than the members changes
   */
  records(variantOf: () => string, epoch: number, derive: () => RecordSet): RecordSet | undefined {
    let records: RecordSet | undefined;
    if (this.members.size < minMembersToRemember) records = derive();
    else {
      if (this.#remembered?.epoch !== epoch) this.#remembered = { epoch, variants: new Map() };
      const [{ variants }, variant] = [this.#remembered, variantOf()];
      if (!variants.has(variant) && variants.size === maxRememberedVariants) variants.clear();
      variants.set(variant, (records = variants.get(variant) ?? derive()));
    }
    return hasRecords(records) ? records : undefined;
  }

  invalidate(): void {
    this.#remembered = undefined;
  }
}

/** Finds objects by DNS name, and knows which names are parents of others. */
export class NameIndex<Member> {
  readonly #groups = new Map<string, NameGroup<Member>>();
  /** The number of names below each parent. */
  readonly #descendants = new Map<string, number>();

  get(name: string): NameGroup<Member> | undefined {
    return this.#groups.get(name);
  }

  names(): Iterable<string> {
    return this.#groups.keys();
  }

  /** Whether another name ends with a dot and this name. */
  isParent(name: string): boolean {
    return this.#descendants.has(name);
  }

  add(name: string, member: Member): void {
    let group = this.#groups.get(name);
    if (!group) {
      this.#groups.set(name, (group = new NameGroup()));
      this.#countParents(name, 1);
    }
    group.members.add(member);
    group.invalidate();
  }

  delete(name: string, member: Member): void {
    const group = this.#groups.get(name);
    if (!group?.members.delete(member)) return;
    group.invalidate();
    if (group.members.size > 0) return;
    this.#groups.delete(name);
    this.#countParents(name, -1);
  }

  #countParents(name: string, change: number): void {
    for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
      const parent = name.slice(dot + 1);
      const count = (this.#descendants.get(parent) ?? 0) + change;
      if (count === 0) this.#descendants.delete(parent);
      else this.#descendants.set(parent, count);
    }
  }
}
