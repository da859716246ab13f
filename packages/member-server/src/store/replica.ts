import {
  canServe,
  type ClusterState,
  type MachineView,
  type RotationRecord,
  validateClusterState,
  validateMachineView,
} from "@mesolite/membership";
import { assert } from "@mesolite/base";
import { serialQueue } from "../components/runner.ts";
import type { Identity } from "../machine/identity.ts";
import { readJsonFile, required, writeJson } from "../machine/machine-files.ts";
import { isCompleteView, viewOf } from "../machine/machine-view.ts";

/**
 * This machine's copy of the cluster state, from which it boots while no master responds. Its revision only grows. A master has
 * the whole state, and an agent has only the view.
 */
export class Replica {
  /** Called when there is a sign that this machine has missed a key rotation. */
  onOutdatedKeys = (_rotation?: RotationRecord): void => {};
  readonly #identity: Identity;
  readonly #listeners = new Set<() => void>();
  readonly #enqueue = serialQueue();
  #view: MachineView;
  #state: ClusterState | undefined;
  #savedView: MachineView | undefined;
  #isRemoved: boolean;
  /** Whether a master has confirmed to this agent machine that its join is complete. Undefined until a master has responded. */
  #isConfirmed: boolean | undefined;

  private constructor(identity: Identity, view: MachineView, state?: ClusterState) {
    this.#identity = identity;
    this.#view = view;
    this.#state = state;
    this.#isRemoved = identity.config.isRemoved === true || state?.removedIds.includes(identity.config.id) === true;
  }

  /** @throws StartError if the copy on disk is missing or damaged */
  static async load(identity: Identity): Promise<Replica> {
    const { layout, keys } = identity;
    if (!keys) return new Replica(identity, required(layout.view, await readJsonFile(layout.view, validateMachineView)));
    const state = required(layout.state, await readJsonFile(layout.state, validateClusterState));
    return new Replica(identity, viewOf(state, keys), state);
  }

  get view(): MachineView {
    return this.#view;
  }

  /** Only on masters. */
  get state(): ClusterState {
    assert(this.#state !== undefined, "only masters have the cluster state");
    return this.#state;
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /**
   * Whether the cluster neither lists this master nor has removed it. Its join has timed out, or it joined after the state from
   * which the cluster was restored or recovered.
   */
  get isForgottenMaster(): boolean {
    return this.#state !== undefined && !this.#isRemoved && !this.#view.masters.some(({ id }) => id === this.#identity.config.id);
  }

  /** Whether the cluster lists this machine as a member. */
  get isMember(): boolean {
    if (!this.#state) return this.#isConfirmed === true;
    return this.#view.masters.some(({ id, state }) => id === this.#identity.config.id && state === "member");
  }

  adoptState(state: ClusterState): void {
    const { keys, config, access } = this.#identity;
    if (!keys || !this.#isNewer(state)) return;
    // Without the keys, this master could neither read the settings nor give the agents a correct view.
    if (state.rotation && !canServe(access, state.rotation)) return this.onOutdatedKeys(state.rotation);
    this.#state = state;
    this.#view = viewOf(state, keys);
    this.#isRemoved ||= state.removedIds.includes(config.id);
    this.#notify();
  }

  adoptView(view: MachineView): void {
    const { clusterId, revision } = this.#view;
    const addsFields = !isCompleteView(this.#view) && view.clusterId === clusterId && view.revision === revision;
    if (this.#state || !(this.#isNewer(view) || addsFields)) return;
    this.#view = view;
    this.#notify();
  }

  confirmMembership(isMember: boolean): void {
    if (this.#isConfirmed === isMember) return;
    this.#isConfirmed = isMember;
    this.#notify();
  }

  markRemoved(): void {
    this.#isRemoved = true;
    this.#notify();
  }

  /** @returns a function that unsubscribes */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Resolves on the next change, after the timeout, or when a signal is aborted. */
  nextChange(timeoutMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        unsubscribe();
        signal.removeEventListener("abort", finish);
        resolve();
      };
      const timer = setTimeout(finish, signal.aborted ? 0 : timeoutMs);
      const unsubscribe = this.onChange(finish);
      signal.addEventListener("abort", finish);
    });
  }

  /** Writes the copy to disk if it has changed. */
  save(): Promise<void> {
    const { layout } = this.#identity;
    return this.#enqueue(async () => {
      const [state, view] = [this.#state, this.#view];
      if (view === this.#savedView) return;
      if (state) await writeJson(layout.state, state);
      await writeJson(layout.view, view);
      this.#savedView = view;
    });
  }

  #isNewer({ clusterId, revision }: Pick<MachineView, "clusterId" | "revision">): boolean {
    return clusterId === this.#view.clusterId && revision > this.#view.revision;
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}
