export { convertCompose, imageHostsLabel, type ConvertedProject } from "./convert-compose.ts";
export { positionOfField } from "./field-positions.ts";
export { defaultFilesIn, findProject } from "./find-project.ts";
export { type ComposeFile, type ComposeInput, type DeployedApp, type NetworkState } from "./load-project.ts";
export { problemLine } from "./problems.ts";
export { type Handover } from "./project-volumes.ts";
