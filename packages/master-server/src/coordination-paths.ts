/** The masters' nodes in ZooKeeper, below the path of --zk. */
export const masterPaths = {
  /** The path itself, because that is where agents, frameworks and Mesos tools look for the leader. */
  group: "",
  label: "json.info_",
  state: "registry",
} as const;
