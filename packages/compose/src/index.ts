export { convertCompose, imageHostsLabel, type ConvertedProject } from "./convert-compose.ts";
export { positionOfField } from "./field-positions.ts";
export { defaultFilesIn, findProject } from "./find-project.ts";
export { type ComposeFile, type ComposeInput, type DeployedApp, type NetworkState } from "./load-project.ts";
export type { Listing, LocalEntry, LocalFiles, MountInput, ProjectPath, Upload } from "./local-files.ts";
export { problemLine } from "./problems.ts";
export { type Handover } from "./project-volumes.ts";
export type { ImagePin } from "./image-pin.ts";
export type { PullPolicy, ServiceBuild, ServiceImage } from "./service-image.ts";
