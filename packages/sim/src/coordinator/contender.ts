import { type Random, sameBytes } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import type { EventQueue } from "../platform/event-queue.ts";
import { ProcessClock } from "../platform/process-clock.ts";
import type { Term } from "../platform/simulated-process.ts";
import { Stoppable } from "../platform/stoppable.ts";
import { checkLeads, leadingNodeOf } from "./leads.ts";
import { SimCandidacy } from "./sim-candidacy.ts";
import type { SimEnsemble } from "./sim-ensemble.ts";
import { type SessionFaults, SimSession } from "./sim-session.ts";
import { SimStore } from "./sim-store.ts";

/** The election group and store of one kind of daemon in the ensemble. */
export interface Group {
  readonly ensemble: SimEnsemble;
  readonly faults: SessionFaults;
  /** The node under which candidates register. */
  readonly path: string;
  /** The node under which the leader stores its state. */
  readonly root: string;
  readonly isCut: (address: string) => { readonly there: boolean; readonly back: boolean };
}

export interface ContenderParts {
  readonly group: Group;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly clockRate: number;
  readonly address: string;
  /** Called when the daemon has been elected and has loaded the previous leader's state. */
  readonly begin: (term: Term) => void;
  /** Called when the daemon loses leadership. The daemon must discard the state machine that it ran as the leader. */
  readonly end: () => void;
  readonly note: (text: string) => void;
}

/** Creates the nodes of a new group in the ensemble. */
export function newGroup(name: string, ensemble: SimEnsemble, faults: SessionFaults, isCut: Group["isCut"]): Group {
  const [path, root] = [`/${name}`, `/${name}-state`];
  for (const node of [path, root])
    ensemble.commit(0n, [{ kind: "create", path: node, data: new Uint8Array(0), acl: [], mode: "persistent" }]);
  return { ensemble, faults, path, root, isCut };
}

/**
 * A daemon that takes part in leader elections for as long as it runs, like the real daemons. When it is elected, it begins a
 * term (a period of leadership). When it loses leadership, it ends the term and becomes a candidate again without exiting.
 */
export class Contender {
  readonly #parts: ContenderParts;
  /** The data of the candidate node, which is the daemon's address. */
  readonly #data: Uint8Array;
  #life: { readonly program: Stoppable; readonly session: SimSession } | undefined;
  #candidacy: SimCandidacy | undefined;
  #store: SimStore | undefined;
  #lives = 0;
  /** The number of times that the daemon has lost leadership. */
  depositions = 0;

  constructor(parts: ContenderParts) {
    this.#parts = parts;
    this.#data = encodeUtf8(parts.address);
  }

  get address(): string {
    return this.#parts.address;
  }

  /** Changes when the daemon restarts; undefined while it is down. */
  get incarnation(): number | undefined {
    return this.#life && this.#lives;
  }

  /**
   * Whether the ensemble considers this daemon the leader. The daemon may not know yet that it was elected, or may have crashed.
   */
  get leads(): boolean {
    const { ensemble, path } = this.#parts.group;
    const node = leadingNodeOf(ensemble, path);
    return node !== undefined && sameBytes(ensemble.tree.get(node)?.data, this.#data);
  }

  /**
   * Called when the daemon acts as the leader.
   * @throws Violation if it is not the leader
   */
  checkLeads(): void {
    const { group, address } = this.#parts;
    checkLeads(group.ensemble, address, group.path, this.#candidacy?.leadingNode());
  }

  boot(): void {
    if (this.#life) return;
    this.#lives++;
    const { group, queue, random, clockRate, address, note } = this.#parts;
    const program = new Stoppable();
    const clock = new ProcessClock(queue, clockRate);
    const isCut = (): ReturnType<Group["isCut"]> => group.isCut(address);
    const { ensemble, faults } = group;
    const session = new SimSession({ ensemble, queue, random, faults, program, clock, isCut, note });
    this.#life = { program, session };
    this.#contend();
  }

  /** Crashes without closing the session, which stays open until it expires. */
  crash(): void {
    this.#life?.program.end();
    this.#life = undefined;
    this.#candidacy = undefined;
  }

  get isStopped(): boolean {
    return this.#life?.program.isStopped ?? false;
  }

  /** Runs an action in the daemon's process. The action is deferred while the process is stopped, and dropped if it is down. */
  run(action: () => void): void {
    this.#life?.program.run(action);
  }

  /** Simulates SIGSTOP. */
  stop(): void {
    this.#life?.program.stop();
  }

  /** Simulates SIGCONT. */
  resume(): void {
    this.#life?.program.resume();
  }

  /** Gives up leadership. Called when the daemon is no longer allowed to act as the leader, or when its store rejects writes. */
  broken(): void {
    this.#candidacy?.end();
  }

  #contend(): void {
    const life = this.#life;
    if (!life) return;
    const { ensemble, path: group } = this.#parts.group;
    const parts = { ensemble, session: life.session, group, label: "member_" };
    const candidacy = new SimCandidacy(parts, this.#data, (leading) => {
      if (this.#life !== life) return;
      if (leading) this.#beginTerm(candidacy);
      else this.#deposed(candidacy);
    });
    this.#candidacy = candidacy;
  }

  #beginTerm(candidacy: SimCandidacy): void {
    const life = this.#life;
    const node = candidacy.leadingNode();
    if (!life || node === undefined) return;
    const { program, session } = life;
    const { ensemble, root } = this.#parts.group;
    const store = (this.#store = new SimStore({ ensemble, session, root, node }));
    store.load((recovered) => {
      if (this.#candidacy !== candidacy || candidacy.leadingNode() !== node || recovered instanceof Error) return;
      this.#parts.note(`${this.#parts.address} is elected with node ${node}`);
      this.#parts.begin({
        recovered,
        program,
        mayAct: () => candidacy.mayAct(),
        commit: (puts, done) => store.commit(puts, (error) => (error ? candidacy.end() : done())),
      });
    });
  }

  #deposed(candidacy: SimCandidacy): void {
    if (this.#candidacy !== candidacy) return;
    this.#candidacy = undefined;
    this.depositions++;
    this.#parts.note(`${this.#parts.address} lost leadership`);
    this.#parts.end();
    this.#store?.close();
    candidacy.end(() => this.#contend());
  }
}
