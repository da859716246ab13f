/** This entry point has no Node imports, so that simulations can also run in a browser. */
export type * from "../containerizer.ts";
export { parseScript, type Script, scriptOf } from "./script.ts";
export { scriptedContainerizer } from "./scripted-containerizer.ts";
export { type ExitListener, type ScriptedClock, ScriptedHost } from "./scripted-containers.ts";
