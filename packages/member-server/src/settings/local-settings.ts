import { createHmac } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { ClusterWarning, ComponentStatus, SettingsReport } from "@mesolite/api";
import {
  type ClusterState,
  type ConfigurableDaemon,
  configurableDaemons,
  daemonOfKey,
  type MachineSettings,
  usesSetting,
  withInitValues,
} from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import type { Identity } from "../machine/identity.ts";
import { writeIfChanged, writeJson } from "../machine/machine-files.ts";
import type { Replica } from "../store/replica.ts";
import { type Catalog, namesFile } from "./catalog.ts";
import { DaemonTrial } from "./daemon-trial.ts";
import { encodeValues, hiddenText } from "./encrypted-values.ts";
import { isSecret } from "./key-rules.ts";
import {
  effectiveFlags,
  type Flags,
  noSettings,
  plainSettingsOf,
  readSettingsFile,
  type SettingsFile,
  valuesOfFlags,
} from "./machine-flags.ts";

const secretFilePrefix = "setting-";

interface Options {
  readonly identity: Identity;
  readonly replica: Replica;
  readonly catalog: Catalog;
  readonly log: Log;
  /** How long a restarted daemon must work. */
  readonly stableMs?: number | undefined;
}

export interface DaemonControl {
  /** Resolves when the daemons have been started with the current flags. */
  restart(names: readonly ConfigurableDaemon[]): Promise<void>;
  status(): readonly ComponentStatus[];
  /** Returns what a daemon does not do yet. @param needsCluster whether it must also be connected to the leaders */
  problemOf(name: ConfigurableDaemon, needsCluster: boolean): Promise<string | undefined>;
}

/**
 * Chooses the flags of this machine's daemons. A daemon that fails with new settings returns to those with which it last worked.
 * That needs no master, so it also protects a machine that was down during a rollout.
 */
export class LocalSettings {
  /** The machine, with the flags that its daemons currently have in `config.flags`. */
  readonly identity: Identity;
  readonly #options: Options;
  readonly #daemons: readonly ConfigurableDaemon[];
  readonly #working: Record<string, MachineSettings>;
  readonly #trials = new Map<ConfigurableDaemon, DaemonTrial>();
  readonly #rejections = new Map<ConfigurableDaemon, { readonly words: unknown; readonly error: string }>();
  /** The secret values by the path of their file. */
  readonly #secrets = new Map<string, string>();
  #wanted: MachineSettings;
  #flags: Flags;
  #turn: MachineSettings["turn"];
  #savedView: Replica["view"] | undefined;

  private constructor(options: Options, file: SettingsFile | undefined) {
    const { identity } = options;
    this.#options = options;
    this.#daemons = configurableDaemons.filter((name) => usesSetting(identity.config, `${name}.`));
    this.#wanted = this.#latest() ?? file?.wanted ?? noSettings;
    // A machine from an earlier release has worked without settings. A new machine has nothing to return to.
    const initial = existsSync(identity.layout.context) ? noSettings : this.#wanted;
    this.#working = Object.fromEntries(this.#daemons.map((name) => [name, file?.working[name] ?? initial]));
    this.#flags = this.#flagsOf(this.#wanted);
    for (const name of this.#daemons)
      if (!isDeepStrictEqual(this.#flags[name] ?? [], this.#workingWords(name))) this.#startTrial(name);
    const config = Object.defineProperty({ ...identity.config }, "flags", { get: () => this.#flags });
    this.identity = { ...identity, config };
  }

  /** Call it before the configuration files are written. */
  static async load(options: Options): Promise<LocalSettings> {
    const settings = new LocalSettings(options, await readSettingsFile(options.identity.layout));
    // A machine must also start on a full disk. `step` retries, and reports the error.
    await settings.#save(settings.#flags).catch(() => {});
    return settings;
  }

  get isBusy(): boolean {
    return this.#trials.size > 0 || this.#savedView === undefined;
  }

  /** Returns the state with the settings that were given to `init` on this machine. */
  withInitFlags(state: ClusterState): ClusterState {
    const { config, keys } = this.#options.identity;
    return config.initSettings ? withInitValues(state, config.id, encodeValues(keys, config.initSettings)) : state;
  }

  /** Restarts the daemons whose flags have changed, and checks those that have restarted. Calls must not overlap. */
  async step(control: DaemonControl): Promise<void> {
    const { view } = this.#options.replica;
    if (view !== this.#savedView) await this.#apply(control);
    this.#savedView = view;
    for (const [name, trial] of [...this.#trials]) {
      // Outside of a turn, the leaders may be down for reasons that have nothing to do with the settings.
      const problem = await control.problemOf(name, this.#turn?.daemons.includes(name) ?? false);
      const status = control.status().find((one) => one.name === name);
      const verdict = status && trial.observe(status, problem, performance.now());
      if (!verdict || verdict.kind === "pending") continue;
      const isNew = !isDeepStrictEqual(this.#flags[name] ?? [], this.#workingWords(name));
      if (isNew && verdict.kind === "failed") this.#reject(name, verdict.error);
      else {
        if (isNew) this.#working[name] = this.#wanted;
        this.#trials.delete(name);
      }
      this.#savedView = undefined;
    }
  }

  report(): SettingsReport {
    const { catalog, identity } = this.#options;
    const { flags, flagsRevision = 0 } = identity.config;
    const turn = this.#savedView && this.#turn;
    const daemons = this.#daemons.filter((name) => turn?.daemons.includes(name));
    const [error] = daemons.flatMap((name) => this.#rejections.get(name)?.error ?? []);
    return {
      stored: { values: encodeValues(identity.keys, valuesOfFlags(catalog, flags)), revision: flagsRevision },
      ...(turn && !daemons.some((name) => this.#trials.has(name)) && { finishedTurn: { revision: turn.revision, error } }),
    };
  }

  warnings(): ClusterWarning[] {
    const fix = `Fix the cause and repeat \`mesolite config set\`, or set another value with --machine ${this.identity.config.name}`;
    return [...this.#rejections].map(([part, { error }]) => ({
      code: "settingsRejected",
      part,
      text: `${part} runs with its previous settings, because it failed with the current ones (${error}). ${fix}`,
    }));
  }

  async #apply(control: DaemonControl): Promise<void> {
    this.#wanted = this.#latest() ?? this.#wanted;
    const { turn } = this.#wanted;
    const flags = { ...this.#flagsOf(this.#wanted) };
    for (const name of this.#daemons) {
      const isRetry = turn?.revision !== this.#turn?.revision && turn?.daemons.includes(name);
      const [words, working] = [flags[name] ?? [], this.#workingWords(name)];
      if (!isRetry && isDeepStrictEqual(words, this.#rejections.get(name)?.words)) flags[name] = working;
      else this.#rejections.delete(name);
      if (isDeepStrictEqual(words, working)) this.#working[name] = this.#wanted;
    }
    await this.#save(flags);
    const changed = this.#daemons.filter((name) => !isDeepStrictEqual(flags[name] ?? [], this.#flags[name] ?? []));
    if (!isDeepStrictEqual(flags, this.#flags)) this.#flags = flags;
    this.#turn = turn;
    for (const name of changed) {
      this.#options.log.info(`Restarting ${name}, because its settings have changed`);
      this.#startTrial(name);
    }
    if (changed.length > 0) await control.restart(changed);
    await this.#removeUnusedSecrets();
  }

  #reject(name: ConfigurableDaemon, reason: string): void {
    // A daemon may quote one item of a list, or one string of a JSON value.
    const parts = [...this.#secrets.values()].flatMap((secret) => [secret, ...(secret.match(/[^\s",]{6,}/g) ?? [])]);
    const error = parts.reduce((text, part) => text.replaceAll(part, hiddenText), reason);
    this.#options.log.warn(`Returning to the previous settings, because ${error}`);
    this.#rejections.set(name, { words: this.#flags[name] ?? [], error });
  }

  #startTrial(name: ConfigurableDaemon): void {
    this.#trials.set(name, new DaemonTrial(this.#options.stableMs));
  }

  #latest(): MachineSettings | undefined {
    const { replica, identity } = this.#options;
    if (!identity.keys) return replica.view.settings;
    const machine = replica.view.masters.find(({ id }) => id === identity.config.id);
    return machine && plainSettingsOf(this.withInitFlags(replica.state), machine, identity.keys);
  }

  #workingWords(name: ConfigurableDaemon): readonly string[] {
    return this.#flagsOf(this.#working[name] ?? noSettings)[name] ?? [];
  }

  /** Other users of the machine can read a command line, so a secret is passed in a file whose name changes with the value. */
  #flagsOf(settings: MachineSettings): Flags {
    const { catalog, identity } = this.#options;
    return effectiveFlags(catalog, identity.config, settings, (key, value) => {
      const spec = catalog.specs.get(key);
      const acceptsFile = spec && daemonOfKey(key) && spec.type !== "address" && !namesFile(spec, value);
      if (!acceptsFile || value === "" || !isSecret(key, value)) return value;
      const { rotated, secret } = identity.config;
      const digest = createHmac("sha256", rotated?.salt ?? secret)
        .update(value)
        .digest("hex")
        .slice(0, 16);
      const path = join(dirname(identity.layout.credential), secretFilePrefix + digest);
      this.#secrets.set(path, value);
      return `file://${path}`;
    });
  }

  async #save(flags: Flags): Promise<void> {
    for (const [path, value] of this.#secrets) await writeIfChanged(path, value);
    await writeJson(this.identity.layout.settings, {
      wanted: this.#wanted,
      working: this.#working,
      flags,
    } satisfies SettingsFile);
  }

  async #removeUnusedSecrets(): Promise<void> {
    const directory = dirname(this.identity.layout.credential);
    const words = Object.values(this.#flags).flat();
    for (const name of await readdir(directory)) {
      if (!name.startsWith(secretFilePrefix) || words.some((word) => word.endsWith(name))) continue;
      this.#secrets.delete(join(directory, name));
      await rm(join(directory, name), { force: true });
    }
  }
}
