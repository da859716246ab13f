export * from "./cluster-state.ts";
