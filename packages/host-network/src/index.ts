export { deletionScript, watchRuleSet } from "./nft-table.ts";
export { addInterface } from "./ports/add-interface.ts";
export { mapPorts, type PortMapping, unmapPorts } from "./ports/mapped-ports.ts";
export { isAddressOrRange, PortFilter } from "./ports/port-filter.ts";
export { priorities, tables } from "./rule-set.ts";
export { runNft, runTool, toolEnv } from "./run-tool.ts";
export { createNamespace, unmountNamespace } from "./ports/network-namespace.ts";
export { followKernelChanges, KernelChanges } from "./kernel-changes.ts";
