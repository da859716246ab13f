// `mesolite up` as its command needs it. An entry of its own: the thread that supervises loads no daemon's code.
export { type AllInOne, startAllInOne } from "./start-all-in-one.ts";
export { defaultUpOptions, maxUpAgents, type UpOptions } from "./up-options.ts";
