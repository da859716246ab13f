/**
 * Where Marathons have what they share, below the path of --zk. The original keeps its state there
 * too, in nodes of other names.
 */
export const marathonPaths = {
  /** Candidates announce themselves in it. */
  group: "leader",
  label: "member_",
  state: "state",
} as const;
