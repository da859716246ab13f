export * from "./access.ts";
export * from "./cluster-state.ts";
export * from "./addresses.ts";
export * from "./join-token.ts";
export * from "./machines.ts";
export * from "./refusal.ts";
export * from "./validate.ts";
export * from "./warnings.ts";
