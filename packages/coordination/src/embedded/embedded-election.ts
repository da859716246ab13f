import type { Election, Membership } from "../interfaces.ts";

/**
 * Leader election within one process. The first candidate leads until it resigns, and then the next one takes over. A leader is
 * never deposed.
 */
export class EmbeddedGroup implements Membership {
  #candidates: Candidate[] = [];
  readonly #watchers = new Set<(data: Uint8Array | undefined) => void>();

  /** Returns a handle for one candidate. Each candidate needs its own. */
  election(): Election {
    let mine: Candidate | undefined;
    return {
      contend: async (data, onChange) => {
        if (mine) throw new Error("already a candidate in this election: resign first");
        mine = { data, onChange };
        this.#candidates.push(mine);
        if (this.#candidates[0] === mine) this.#announce();
      },
      mayAct: () => mine !== undefined && this.#candidates[0] === mine,
      resign: async () => {
        const gone = mine;
        if (!gone) return;
        mine = undefined;
        const led = this.#candidates[0] === gone;
        this.#candidates = this.#candidates.filter((candidate) => candidate !== gone);
        if (!led) return;
        gone.onChange(false);
        this.#announce();
      },
    };
  }

  async watchLeader(onChange: (data: Uint8Array | undefined) => void): Promise<{ stop(): void }> {
    this.#watchers.add(onChange);
    onChange(this.#candidates[0]?.data);
    return { stop: () => void this.#watchers.delete(onChange) };
  }

  #announce(): void {
    const leader = this.#candidates[0];
    leader?.onChange(true);
    for (const watcher of this.#watchers) watcher(leader?.data);
  }
}

interface Candidate {
  readonly data: Uint8Array;
  readonly onChange: (leading: boolean) => void;
}
