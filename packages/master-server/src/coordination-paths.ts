/** The masters' nodes in ZooKeeper, below the path of --zk. */
export const masterPaths = {
  /** Leader election uses the --zk path itself, because agents, frameworks and Mesos tools look for the leader there. */
  group: "",
  label: "json.info_",
  state: "registry",
} as const;
