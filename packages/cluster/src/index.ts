export { localFlags } from "./local/local-flags.ts";
