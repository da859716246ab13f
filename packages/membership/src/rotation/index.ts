export * from "./rotation-state.ts";
export * from "./rotation-status.ts";
export * from "./rotation-steps.ts";
