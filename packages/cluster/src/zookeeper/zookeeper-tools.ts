// What tools need from ZooKeeper: the leading master, and the ACLs of the nodes. A separate entry point, so that they load no daemon's code.
export { StartError, watchMasters, coordinationAddress, zookeeperSecurityOfTools } from "@mesolite/service";
export { findPublicNodes } from "./public-nodes.ts";
