import { ok, type Result } from "@mesolite/base";
import { forEachInSlices } from "@mesolite/runtime";
import { NftTable } from "../nft-table.ts";
import { tables } from "../rule-set.ts";
import type { Member } from "./lease-table.ts";
import { MemberRules } from "./member-rules.ts";
import type { NetworkLayout } from "./network-layout.ts";
import { tableScript } from "./table-script.ts";

export interface MemberSource {
  addresses(): Iterable<string>;
  memberAt(address: string): Member | undefined;
}

/** Keeps the nftables tables in line with the members. Each update is one transaction. Calls must not overlap. */
export class PacketFilter {
  readonly #source: MemberSource;
  readonly #resolver: string;
  readonly #changed = new Set<string>();
  #loaded: { readonly layout: NetworkLayout; readonly rules: MemberRules; readonly table: NftTable } | undefined;

  constructor(source: MemberSource, resolver: string) {
    this.#source = source;
    this.#resolver = resolver;
  }

  markChanged(address: string): void {
    this.#changed.add(address);
  }

  /** Returns false if another program has removed or replaced the tables. The next update then restores them. */
  async check(): Promise<boolean> {
    return this.#loaded?.table.check() ?? true;
  }

  async update(layout: NetworkLayout): Promise<Result<unknown>> {
    const loaded = this.#loaded;
    if (loaded?.layout === layout && loaded.table.isLoaded) {
      const changes = await this.#takeChanges(loaded.rules);
      if (changes.length === 0 || (await loaded.table.change(changes)).ok) return ok(undefined);
    }
    const [rules, table] = [new MemberRules(layout), new NftTable(tables.network(layout.range))];
    await forEachInSlices(this.#source.addresses(), (address) => this.markChanged(address));
    this.#loaded = { layout, rules, table };
    return table.load([tableScript(layout, this.#resolver), ...(await this.#takeChanges(rules))]);
  }

  /** Includes the changes that arrive meanwhile, so that a new lease is never loaded with an older view of its peers. */
  async #takeChanges(rules: MemberRules): Promise<string[]> {
    const scripts: string[] = [];
    await forEachInSlices(this.#changed, (address) => {
      this.#changed.delete(address);
      const script = rules.set(address, this.#source.memberAt(address));
      if (script !== "") scripts.push(script);
    });
    return scripts;
  }
}
