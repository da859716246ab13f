import { randomInt } from "node:crypto";
import { ok, type Result } from "@mesolite/base";
import { forEachInSlices } from "../vips/for-each-in-slices.ts";
import { runTool } from "../vips/run-tool.ts";
import type { Member } from "./lease-table.ts";
import { MemberRules } from "./member-rules.ts";
import type { NetworkLayout } from "./network-layout.ts";
import { checkScript, isIntact, tableScript, versionScript } from "./table-script.ts";

export interface MemberSource {
  addresses(): Iterable<string>;
  memberAt(address: string): Member | undefined;
}

/** A shorter script is passed as an argument, which saves two processes. Linux allows 128 KiB. */
const maxArgumentChars = 64 * 1024;

/** Keeps the nftables tables in line with the members. Each update is one transaction. Calls must not overlap. */
export class PacketFilter {
  readonly #source: MemberSource;
  readonly #resolver: string;
  readonly #changed = new Set<string>();
  #loaded: { readonly layout: NetworkLayout; readonly rules: MemberRules; version: number } | undefined;

  constructor(source: MemberSource, resolver: string) {
    this.#source = source;
    this.#resolver = resolver;
  }

  markChanged(address: string): void {
    this.#changed.add(address);
  }

  /** Returns false if another program has removed or replaced the tables. The next update then restores them. */
  async check(): Promise<boolean> {
    if (!this.#loaded) return true;
    const checked = await runTool("nft", ["--check", checkScript(this.#loaded.layout, this.#loaded.version)], undefined, 2_000);
    if (checked.ok || !isIntact(checked.error)) this.#loaded = undefined;
    return this.#loaded !== undefined;
  }

  async update(layout: NetworkLayout): Promise<Result<unknown>> {
    const version = randomInt(2 ** 32);
    const loaded = this.#loaded;
    if (loaded?.layout === layout) {
      const changes = await this.#takeChanges(loaded.rules);
      if (changes.length === 0) return ok(undefined);
      const changed = await runNft([versionScript(layout, loaded.version, version), ...changes]);
      loaded.version = version;
      if (changed.ok) return changed;
    }
    const rules = new MemberRules(layout);
    await forEachInSlices(this.#source.addresses(), (address) => this.markChanged(address));
    const replaced = await runNft([tableScript(layout, this.#resolver, version), ...(await this.#takeChanges(rules))]);
    this.#loaded = replaced.ok ? { layout, rules, version } : undefined;
    return replaced;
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

function runNft(parts: readonly string[]): Promise<Result<unknown>> {
  const isShort = parts.reduce((chars, part) => chars + part.length, 0) <= maxArgumentChars;
  return isShort ? runTool("nft", [parts.join("")]) : runTool("nft", ["-f", "-"], parts);
}
