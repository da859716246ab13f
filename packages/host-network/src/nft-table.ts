import { randomInt } from "node:crypto";
import { ok, type Result } from "@mesolite/base";
import { followKernelChanges, KernelChanges } from "./kernel-changes.ts";
import type { TableName } from "./rule-set.ts";
import { type NftOptions, runNft } from "./run-tool.ts";

/** The pause before a failed change is retried, and the longest that a firewall reload interrupts traffic on a machine without Perl. */
const repairIntervalMs = 2_000;

/** Calls `repair` whenever another program may have changed the rule set. Returns a function that stops this. */
export function watchRuleSet(repair: () => void): () => void {
  const timer = setInterval(repair, repairIntervalMs).unref();
  const unfollow = followKernelChanges(repair);
  return () => {
    clearInterval(timer);
    unfollow();
  };
}

/**
 * A table that one process owns. Every change is one transaction, and replaces a random version in the table. That reveals an outdated
 * copy, as after the reload of a saved rule set. Calls must not overlap.
 */
export class NftTable {
  readonly #table: TableName;
  readonly #run: (script: readonly string[], options?: NftOptions) => Promise<Result<unknown>>;
  readonly #changes: KernelChanges | undefined;
  /** Undefined unless the kernel has what this object loaded last. */
  #version: number | undefined;

  constructor(table: TableName, run: (script: readonly string[], options?: NftOptions) => Promise<Result<unknown>> = runNft) {
    this.#table = table;
    this.#run = run;
    this.#changes = run === runNft ? new KernelChanges("nftables") : undefined;
  }

  get name(): string {
    return this.#table.name;
  }

  /** False until `load` has succeeded, and after a failed change or check. */
  get isLoaded(): boolean {
    return this.#version !== undefined;
  }

  /** Replaces the table. @param script declares it in each of its families */
  async load(script: readonly string[]): Promise<Result<unknown>> {
    const version = randomInt(2 ** 32);
    const { name, families } = this.#table;
    const sentinels = families.map(
      (family) => `table ${family} ${name} {\nchain sentinel {}\nchain guard { jump sentinel; }\n}\n`,
    );
    const versionSet = `add set ${families[0]} ${name} version { type mark; }\n${this.#element("add", version)}`;
    const loaded = await this.#run([deletionScript(this.#table), ...script, ...sentinels, versionSet]);
    this.#version = loaded.ok ? version : undefined;
    return loaded;
  }

  /** Fails if the table is not the one that was loaded. */
  async change(script: readonly string[]): Promise<Result<unknown>> {
    const version = randomInt(2 ** 32);
    const changed = await this.#run([this.#element("delete", this.#version), this.#element("add", version), ...script]);
    this.#version = changed.ok ? version : undefined;
    return changed;
  }

  /**
   * Returns false if another program has removed, flushed or replaced a loaded table. It is a dry run, which takes constant time, unlike a
   * listing. The deletion of a chain fails as long as a rule refers to it.
   */
  async check(): Promise<boolean> {
    if (!this.isLoaded || this.#changes?.take() === false) return true;
    const { name, families } = this.#table;
    const deletions = families.map((family) => `delete chain ${family} ${name} sentinel\n`);
    const checked = await this.#run([this.#element("delete", this.#version), ...deletions], {
      isDryRun: true,
      maxErrorChars: 2_000,
    });
    const errors = checked.ok ? "" : checked.error;
    if ([/Error:/g, /busy/g].some((pattern) => errors.match(pattern)?.length !== families.length)) this.#version = undefined;
    return this.isLoaded;
  }

  /** Also finds the table of an earlier process. */
  async exists(): Promise<boolean> {
    return (await this.#run([`add chain ${this.#table.families[0]} ${this.name} sentinel\n`], { isDryRun: true })).ok;
  }

  /** Succeeds if the table does not exist, or if the machine has no nftables. */
  async remove(): Promise<Result<unknown>> {
    this.#version = undefined;
    const removed = await this.#run([deletionScript(this.#table)]);
    return removed.ok || !removed.error.startsWith("nft was not found") ? removed : ok(undefined);
  }

  #element(verb: "add" | "delete", version = 0): string {
    return `${verb} element ${this.#table.families[0]} ${this.name} version { ${version} }\n`;
  }
}

/** Adding a table first makes the deletion succeed if the table does not exist. */
export function deletionScript({ name, families }: TableName): string {
  return families.map((family) => `add table ${family} ${name}\ndelete table ${family} ${name}\n`).join("");
}
