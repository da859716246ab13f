export { masterOptionsFromFlags } from "./master-options-from-flags.ts";
export { type MasterOptions } from "./master-options.ts";
export { startMaster } from "./server.ts";
