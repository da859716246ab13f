/** The entry point `@mesolite/marathon/stored-content`, with which the server manages stored images and blobs. */
export { platformOf } from "../matching/platform-mismatches.ts";
export { type ContentUse, contentUses } from "./content-uses.ts";
export { readRequest } from "./read-request.ts";
export type { PinImage } from "./request.ts";
export { forbiddenServerWrite } from "./protect-routes.ts";
