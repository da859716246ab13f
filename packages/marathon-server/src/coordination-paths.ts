/**
 * The ZooKeeper nodes that Marathon instances share, below the path of --zk. Apache Marathon keeps its state below the same path,
 * in nodes with different names.
 */
export const marathonPaths = {
  /** The parent of the election candidates' nodes. */
  group: "leader",
  label: "member_",
  state: "state",
} as const;
