/**
 * The ZooKeeper nodes that Marathon instances share, below the path of --zk. Apache Marathon keeps its state there too, under
 * other names.
 */
export const marathonPaths = {
  /** The parent of the election candidates' nodes. */
  group: "leader",
  label: "member_",
  state: "state",
} as const;
