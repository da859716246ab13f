export { FakeTree, type FakeNode } from "./fake-tree.ts";
export { FakeZooKeeper, type RequestFault } from "./fake-zookeeper.ts";
