export * from "./access.ts";
export * from "./cluster-state.ts";
