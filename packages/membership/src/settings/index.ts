export * from "./settings-state.ts";
