export { addressesIn, type ConnectionFacts, type Probed, type ProbedTask } from "./connection-facts.ts";
export { type Destination, parseDestination } from "./destination.ts";
export { type AuthorizedSource, findSources } from "./find-sources.ts";
export { findTarget, nameOf } from "./find-target.ts";
export { connectionVerdict } from "./verdict.ts";
