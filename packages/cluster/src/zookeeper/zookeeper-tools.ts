// The ZooKeeper access that CLI tools need: the leading master and the node ACLs. This is a separate entry point so that the
// tools load no daemon code.
export { StartError, watchMasters, coordinationAddress, zookeeperSecurityOfTools } from "@mesolite/service";
export { findPublicNodes } from "./public-nodes.ts";
