// What tools need from ZooKeeper: the leading master, and the ACLs of the nodes. A separate entry point, so that they load no daemon's code.
export { StartError } from "../shared/daemon.ts";
export { zookeeperAddress } from "../shared/zookeeper-address.ts";
export { zookeeperSecurityOfTools } from "../shared/zookeeper-security.ts";
export { watchMasters } from "../shared/zookeeper-coordinator.ts";
export { findPublicNodes } from "./public-nodes.ts";
