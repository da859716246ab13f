import { type IdentifiedWatcher, type MarathonEvent, ServiceTable, type ServiceUpdate } from "@mesolite/marathon";

export type StreamMessage = ServiceUpdate | { readonly type: "synced" | "closed" };

export interface ServiceStream {
  report(revision: number, busyEndpoints: readonly string[]): void;
  close(): void;
}

type Send = (message: StreamMessage) => void;

/** The service watch streams of one term of a simulated Marathon. */
export class ServiceStreams {
  readonly #deliver: (event: MarathonEvent) => void;
  readonly #table = new ServiceTable();
  readonly #streams = new Map<string, Send>();
  #isSynced = false;

  constructor(deliver: (event: MarathonEvent) => void) {
    this.#deliver = deliver;
  }

  open(watcher: IdentifiedWatcher, send: Send): ServiceStream {
    const { id: watcherId } = watcher;
    const isOpen = (): boolean => this.#streams.get(watcherId) === send;
    this.#streams.set(watcherId, send);
    this.#deliver({ kind: "watchOpened", watcher });
    if (this.#isSynced) this.#sendSnapshot(send);
    return {
      report: (revision, busyEndpoints) => {
        if (isOpen()) this.#deliver({ kind: "watchReported", watcherId, report: { revision, busyEndpoints } });
      },
      close: () => {
        if (!isOpen()) return;
        this.#streams.delete(watcherId);
        send({ type: "closed" });
        this.#deliver({ kind: "watchClosed", watcherId });
      },
    };
  }

  update(update: ServiceUpdate): void {
    this.#table.apply(update);
    if (this.#isSynced) for (const send of this.#streams.values()) send(update);
  }

  markSynced(): void {
    this.#isSynced = true;
    for (const send of this.#streams.values()) this.#sendSnapshot(send);
  }

  endTerm(): void {
    for (const send of this.#streams.values()) send({ type: "closed" });
    this.#streams.clear();
  }

  #sendSnapshot(send: Send): void {
    for (const part of this.#table.snapshot()) send(part);
    send({ type: "synced" });
  }
}
