/** The number of lines per peer that are printed before throttling starts. That is enough to see what the peer is doing. */
const linesPerPeer = 5;

/** The number of peers that are tracked separately. Further peers share one counter. */
const maxPeers = 1_000;

const others = "others";

interface Peer {
  lines: number;
  unprinted: number;
  last: string;
}

/**
 * A rate-limited log for messages that peers can trigger thousands of times per second. It prints each peer's first lines and
 * then one summary per minute. A peer is forgotten once it goes quiet.
 */
export class ThrottledLog {
  readonly #print: (line: string) => void;
  readonly #later: (run: () => void) => void;
  readonly #peers = new Map<string, Peer>();

  /** @param later schedules a callback for one minute from now */
  constructor(print: (line: string) => void, later: (run: () => void) => void = inAMinute) {
    this.#print = print;
    this.#later = later;
  }

  write(peer: string, line: string): void {
    const entry = this.#entryOf(peer);
    entry.last = line;
    if (entry.lines < linesPerPeer) {
      entry.lines++;
      this.#print(line);
    } else entry.unprinted++;
  }

  #entryOf(peer: string): Peer {
    const name = this.#peers.has(peer) || this.#peers.size < maxPeers ? peer : others;
    const known = this.#peers.get(name);
    if (known) return known;
    const entry: Peer = { lines: 0, unprinted: 0, last: "" };
    this.#peers.set(name, entry);
    this.#later(() => this.#summarize(name, entry));
    return entry;
  }

  #summarize(name: string, entry: Peer): void {
    if (entry.unprinted === 0) return void this.#peers.delete(name);
    this.#print(`Suppressed ${entry.unprinted} more messages about ${name} in the last minute. The last one was: ${entry.last}`);
    entry.unprinted = 0; // `lines` is not reset, so a peer that keeps triggering messages gets only one summary per minute.
    this.#later(() => this.#summarize(name, entry));
  }
}

function inAMinute(run: () => void): void {
  setTimeout(run, 60_000).unref();
}

/** Returns the host in a libprocess PID, so that a peer that keeps changing its ID or port still counts as one peer. */
export function hostOfPid(pid: string): string {
  const address = pid.slice(pid.lastIndexOf("@") + 1);
  const end = address.lastIndexOf(":");
  return end < 0 ? address : address.slice(0, end);
}
