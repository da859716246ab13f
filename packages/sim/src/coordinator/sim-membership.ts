import { rankCandidates } from "@mesolite/coordination";
import type { SimEnsemble } from "./sim-ensemble.ts";
import type { SimSession } from "./sim-session.ts";

interface MembershipParts {
  readonly ensemble: SimEnsemble;
  readonly session: SimSession;
  readonly group: string;
}

/**
 * Watches a group's leader without being a candidate. If no server is reachable, the last known leader stays in effect until the
 * session expires.
 * @param onChange receives the data of the leader's node, or undefined if there is no leader; the leader is unknown until the
 * first call
 */
export function watchLeader(parts: MembershipParts, onChange: (data: Uint8Array | undefined) => void): { stop(): void } {
  const watch = new LeaderWatch(parts, onChange);
  watch.refresh();
  return watch;
}

class LeaderWatch {
  readonly #ensemble: SimEnsemble;
  readonly #session: SimSession;
  readonly #group: string;
  readonly #onChange: (data: Uint8Array | undefined) => void;
  readonly #stopListening: () => void;
  #leader: string | undefined;
  #isReading = false;
  #stopped = false;

  constructor({ ensemble, session, group }: MembershipParts, onChange: (data: Uint8Array | undefined) => void) {
    this.#ensemble = ensemble;
    this.#session = session;
    this.#group = group;
    this.#onChange = onChange;
    this.#stopListening = session.listen({ connected: () => this.refresh(), ended: () => this.#notify(undefined, undefined) });
  }

  stop(): void {
    this.#stopped = true;
    this.#stopListening();
  }

  refresh(): void {
    // Do not start a second read while one is in progress. The first read is retried if the connection breaks, and its watch
    // reports any later change.
    if (this.#stopped || this.#isReading) return;
    this.#isReading = true;
    const watch = this.#session.watcher(() => this.refresh());
    const read = (id: bigint): { name: string; data: Uint8Array | undefined } | undefined => {
      const [leader] = rankCandidates(this.#ensemble.children(id, this.#group, watch));
      return leader && { name: leader.name, data: this.#ensemble.tree.get(`${this.#group}/${leader.name}`)?.data };
    };
    this.#session.requestWithRetry(read, (answer) => {
      this.#isReading = false;
      if (answer) this.#notify(answer.value?.name, answer.value?.data);
    });
  }

  #notify(leader: string | undefined, data: Uint8Array | undefined): void {
    if (this.#stopped || leader === this.#leader) return;
    this.#leader = leader;
    this.#onChange(data);
  }
}
