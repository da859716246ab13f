/** A message that is pending on a silent link. */
interface Held {
  /** Delivers the message. */
  readonly arrive: () => void;
  /** Called instead if the link is reset. */
  readonly fail: () => void;
}

const nothing = (): void => undefined;

/**
 * Links that drop all traffic without notifying either side, like a faulty switch. Messages wait in order, because TCP
 * retransmits until the link heals or is reset.
 */
export class SilentLinks<Client> {
  readonly #held = new Map<Client, Held[]>();

  silence(client: Client): void {
    if (!this.isSilent(client)) this.#held.set(client, []);
  }

  isSilent(client: Client): boolean {
    return this.#held.has(client);
  }

  /** Delivers a message now, or when the link heals. */
  pass(client: Client, arrive: () => void, fail: () => void = nothing): void {
    const held = this.#held.get(client);
    if (held) held.push({ arrive, fail });
    else arrive();
  }

  heal(client: Client): void {
    for (const { arrive } of this.#take(client)) arrive();
  }

  reset(client: Client): void {
    for (const { fail } of this.#take(client)) fail();
  }

  get clients(): readonly Client[] {
    return [...this.#held.keys()];
  }

  #take(client: Client): readonly Held[] {
    const held = this.#held.get(client) ?? [];
    this.#held.delete(client);
    return held;
  }
}
