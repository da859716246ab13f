export * from "./network-range.ts";
export * from "./network-state.ts";
export * from "./network-status.ts";
export * from "./subnets.ts";
