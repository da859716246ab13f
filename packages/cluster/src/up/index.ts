// The entry point for the `up` command. It is separate, so that the supervisor's thread loads no server code.
export { type AllInOne, startAllInOne } from "./start-all-in-one.ts";
export { defaultUpOptions, maxUpAgents, portOptionOf, type UpOptions, type UpPorts } from "./up-options.ts";
