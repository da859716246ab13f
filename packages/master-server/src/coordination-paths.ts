/** The masters' nodes in ZooKeeper, below the path of --zk. */
export const masterPaths = {
  /** The path itself: agents, frameworks and the tools of Mesos look for the leader there. */
  group: "",
  label: "json.info_",
  state: "registry",
} as const;
