import { agents, FakeCluster } from "./fake-cluster.ts";

/** A Marathon leader that is subscribed to the master, with `count` agents. */
export function cluster(count = 3, config = {}): FakeCluster {
  return new FakeCluster(agents(count), config).start();
}
