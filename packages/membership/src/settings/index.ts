export * from "./rollout.ts";
export * from "./setting-values.ts";
export * from "./settings-state.ts";
