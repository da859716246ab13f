import type { NodeData, ZooKeeper } from "@mesolite/zookeeper";
import type { FencedWriter } from "./fenced-writer.ts";
import { pooled } from "./pooled.ts";

const nodesPerBatch = 64;
/** With this many batches, about as many nodes are in flight as with single reads. */
const maxBatchesInFlight = 8;
/** Fewer nodes are not worth the reconnect that a batch causes on an old server. */
const minBatchedNodes = 256;

/**
 * Reads the nodes of one load in batches, which cost the client and the server a fraction of single reads. After any failure of a
 * batch, it reads single nodes: the server may be older than 3.6, or the values too large for one response.
 */
export class NodeReader {
  readonly #writer: FencedWriter;
  readonly #client: ZooKeeper;
  #usesBatches = true;

  constructor(writer: FencedWriter, client: ZooKeeper) {
    this.#writer = writer;
    this.#client = client;
  }

  /** Returns the nodes in the order of `paths`. @throws StoreError */
  async read(paths: readonly string[]): Promise<readonly NodeData[]> {
    if (this.#usesBatches && paths.length >= minBatchedNodes) {
      try {
        return await this.#readBatches(paths);
      } catch {
        this.#usesBatches = false; // The single reads retry or report the error.
      }
    }
    return pooled(paths, this.#client, async (path) => {
      const { data, stat } = await this.#writer.retry(() => this.#client.getData(path));
      return { data, numChildren: stat.numChildren };
    });
  }

  async #readBatches(paths: readonly string[]): Promise<readonly NodeData[]> {
    const batches: (readonly string[])[] = [];
    for (let i = 0; i < paths.length; i += nodesPerBatch) batches.push(paths.slice(i, i + nodesPerBatch));
    const requestWindow = (): number => Math.min(maxBatchesInFlight, this.#client.requestWindow());
    return (await pooled(batches, { requestWindow }, (batch) => this.#client.multiRead(batch))).flat();
  }
}
