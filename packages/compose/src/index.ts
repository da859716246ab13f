export { convertCompose, type ConvertedProject } from "./convert-compose.ts";
export { positionOfField } from "./field-positions.ts";
export { defaultFilesIn, findProject } from "./find-project.ts";
export {
  appSegmentOf,
  type ComposeFile,
  type ComposeInput,
  type DeployedApp,
  idSegmentOf,
  type NetworkState,
} from "./load-project.ts";
export type { Listing, LocalEntry, LocalFiles, MountInput, ProjectPath, Upload } from "./local-files.ts";
export { outlineProject, type ProjectOutline } from "./outline-project.ts";
export { problemLine } from "./problems.ts";
export type { ImagePin } from "./image-pin.ts";
export type { PullPolicy, ServiceBuild, ServiceImage } from "./service-image.ts";
export { portRequestsOf, positionOfPort, withPlannedPorts } from "./published-ports.ts";
export { findTraefik, withRouterLabels } from "./find-traefik.ts";
export { type Inspect, pinImage, type PinnedImage } from "./pin-image.ts";
export { variablesOfFile } from "./project-variables.ts";
