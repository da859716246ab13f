export { defaultMachineDir, type Layout, layoutOf } from "./machine/layout.ts";
export type { ClusterKeys, MachineConfig } from "./machine/machine-config.ts";
export { derivedKey, derivedPassword } from "./machine/derived-secrets.ts";
export { ClusterError } from "./cluster-error.ts";
export { clusterTransport, fetchCa } from "./machine/cluster-transport.ts";
export { readMachineConfig } from "./machine/machine-files.ts";
export { createCluster } from "./enrollment/create-cluster.ts";
export { joinCluster } from "./enrollment/join-cluster.ts";
export { type Member, startMember } from "./start-member.ts";
