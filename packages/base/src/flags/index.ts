export * from "./core-flags.ts";
export * from "./flag-spec.ts";
export * from "./flag-value.ts";
