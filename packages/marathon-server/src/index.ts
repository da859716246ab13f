export { marathonOptionsFromFlags } from "./marathon-options-from-flags.ts";
export { startMarathon } from "./server.ts";
