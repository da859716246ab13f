export { type Balancer, usablePorts, weightedSlots } from "./balancer.ts";
export { containerBridge, readLocalAddresses } from "./container-networks.ts";
export { PendingChanges } from "./pending-changes.ts";
export { PortTable, type ReadPorts } from "./port-table.ts";
export { probeTcp, type Probing, ProbingBalancer } from "./probing-balancer.ts";
export { addRoutes, checkRangeIsFree, type Lock, readRoutes, removeRange, tryLock } from "./range-state.ts";
export { loadRestartGrace } from "./restart-grace.ts";
export { resolverAddress, VipAddresses } from "./vip-addresses.ts";
export { allPorts, type Protocol, type VipBackend, type VipPort, type VipService, type VirtualIps } from "./virtual-ips.ts";
