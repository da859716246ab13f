import { rankCandidates } from "@mesolite/coordination";
import type { SimEnsemble } from "./sim-ensemble.ts";
import type { SimSession } from "./sim-session.ts";

export interface CandidacyParts {
  readonly ensemble: SimEnsemble;
  readonly session: SimSession;
  /** The path of the group's node, which must exist. */
  readonly group: string;
  /** The prefix of the candidate node's name, before the sequence number. */
  readonly label: string;
}

/**
 * One attempt to become leader, following the rules of the real implementation. The candidate creates an ephemeral sequential
 * node in the group. The candidate with the lowest sequence number leads, as long as its session is certain to be alive. After
 * the candidate steps down, it needs a new attempt to lead again.
 */
export class SimCandidacy {
  readonly #parts: CandidacyParts;
  readonly #data: Uint8Array;
  readonly #onChange: (leading: boolean) => void;
  readonly #stopListening: () => void;
  #name: string | undefined;
  #leading = false;
  #isReading = false;
  #hasEnded = false;

  /** @param onChange called with true on election, and with false when the leader must step down immediately */
  constructor(parts: CandidacyParts, data: Uint8Array, onChange: (leading: boolean) => void) {
    this.#parts = parts;
    this.#data = data;
    this.#onChange = onChange;
    this.#stopListening = parts.session.listen({
      connected: () => this.#readCandidates(),
      atRisk: () => this.#leading && this.#stepDown(),
      ended: () => this.#sessionEnded(),
    });
    this.#enrol();
  }

  mayAct(): boolean {
    return this.#leading && this.#parts.session.safeForMs() > 0;
  }

  /** Returns the path of the candidate's node while it leads. */
  leadingNode(): string | undefined {
    return this.#leading && this.#name !== undefined ? this.#pathOf(this.#name) : undefined;
  }

  /**
   * Steps down and withdraws from the election.
   * @param gone called when the candidate's nodes have been deleted
   */
  end(gone: () => void = () => {}): void {
    this.#stepDown();
    this.#withdraw(gone);
  }

  #enrol(): void {
    if (this.#hasEnded) return;
    const { session, ensemble, group, label } = this.#parts;
    const create = { kind: "create", path: `${group}/${label}`, data: this.#data, acl: [], mode: "ephemeralSequential" } as const;
    session.request(
      (id) => ensemble.commit(id, [create]),
      (outcome) => {
        if (outcome.kind === "ended") return; // The session has expired. The session listener's `ended` callback creates a new candidate node.
        this.#findOwn(([name]) => {
          if (name === undefined) return this.#enrol();
          this.#name = name;
          this.#readCandidates();
        });
      },
    );
  }

  /** Finds the names of this session's nodes in the group. `found` is not called if the session expires. */
  #findOwn(found: (names: readonly string[]) => void): void {
    const { session, ensemble, group } = this.#parts;
    const own = (id: bigint): string[] =>
      ensemble.tree.childrenOf(group).filter((name) => ensemble.tree.get(this.#pathOf(name))?.stat.ephemeralOwner === id);
    session.requestWithRetry(own, (answer) => answer && found(rankCandidates(answer.value).map(({ name }) => name)));
  }

  #readCandidates(): void {
    const { session, ensemble, group } = this.#parts;
    // Do not start a second read while one is in progress. The first read is retried if the connection breaks, and its watch
    // reports any later change.
    if (this.#hasEnded || this.#name === undefined || this.#isReading) return;
    this.#isReading = true;
    const watch = session.watcher(() => this.#readCandidates());
    session.requestWithRetry(
      (id) => ensemble.children(id, group, watch),
      (answer) => {
        this.#isReading = false;
        if (answer) this.#compare(rankCandidates(answer.value).map(({ name }) => name));
      },
    );
  }

  #compare(candidates: readonly string[]): void {
    if (this.#hasEnded || this.#name === undefined) return;
    if (candidates.includes(this.#name)) {
      if (candidates[0] === this.#name) this.#lead();
    } else if (this.#leading) this.#stepDown();
    else {
      this.#name = undefined;
      this.#enrol();
    }
  }

  #lead(): void {
    if (this.#leading || this.#parts.session.safeForMs() === 0) return;
    this.#leading = true;
    this.#onChange(true);
  }

  #stepDown(): void {
    const led = this.#leading;
    this.#leading = false;
    this.#hasEnded = true;
    this.#stopListening();
    if (led) this.#onChange(false);
  }

  #sessionEnded(): void {
    this.#name = undefined;
    if (this.#leading) this.#stepDown();
    else this.#enrol();
  }

  #withdraw(gone: () => void): void {
    const { session, ensemble, group } = this.#parts;
    const remove = (id: bigint): void => {
      for (const name of ensemble.tree.childrenOf(group)) {
        const path = this.#pathOf(name);
        if (ensemble.tree.get(path)?.stat.ephemeralOwner === id) ensemble.commit(id, [{ kind: "delete", path, version: -1 }]);
      }
    };
    session.requestWithRetry(remove, gone); // If the session has expired, its node is already gone.
  }

  #pathOf(name: string): string {
    return `${this.#parts.group}/${name}`;
  }
}
