/** The routes that move, back up, restore, export and import persistent volumes. */
import { dryRun, type Errors, type Operation, optionalText } from "../operation.ts";
import { string } from "../schema.ts";
import { volumeBackupListSchema } from "../volume-backups.ts";
import { volumeOperationListSchema, volumeOperationRequestSchema, volumeOperationSchema } from "../volume-operations.ts";
import { json, returns } from "./shared-parts.ts";

const target = optionalText("Only those of this app, pod, job, group or volume.");

export const volumeRoutes = {
  listVolumeOperations: {
    method: "GET",
    path: "/v2/volume-operations",
    summary: "List the current and recent volume operations",
    query: { target },
    responses: { 200: returns(volumeOperationListSchema) },
  },
  startVolumeOperations: {
    method: "POST",
    path: "/v2/volume-operations",
    summary: "Move, back up, restore, export or import volumes",
    query: { dryRun: dryRun.describe("Only reports what would happen.") },
    body: json(volumeOperationRequestSchema),
    responses: {
      200: returns(volumeOperationListSchema, "The operations that would start. Returned only with `dryRun`."),
      201: returns(volumeOperationListSchema, "One operation for each set of volumes that must stay together, in running order."),
    },
    errors: {
      404: ["volumeNotFound", "agentNotFound", "notFound"],
      409: ["conflict", "featureDisabled"],
      422: ["invalidField", "invalidParameter"],
    },
  },
  getVolumeOperation: {
    method: "GET",
    path: "/v2/volume-operations/{operationId}",
    summary: "Get the progress of a volume operation",
    responses: { 200: returns(volumeOperationSchema) },
    errors: { 404: ["notFound"] },
  },
  cancelVolumeOperation: {
    method: "DELETE",
    path: "/v2/volume-operations/{operationId}",
    summary: "Cancel a volume operation, and keep using the old volumes",
    responses: { 200: returns(volumeOperationSchema) },
    errors: { 404: ["notFound"], 409: ["conflict"] },
  },
  listVolumeBackups: {
    method: "GET",
    path: "/v2/volume-backups",
    summary: "List the backups of volumes",
    query: { target },
    responses: { 200: returns(volumeBackupListSchema) },
  },
} as const satisfies Readonly<Record<string, Operation>>;

const tarFile = { "application/x-tar": string("A tar file.", { format: "binary" }) };
const contentErrors: Errors = { 404: ["notFound"], 409: ["conflict"] };

export const volumeContentRoutes = {
  getVolumeContent: {
    method: "GET",
    path: "/v2/volume-operations/{operationId}/content",
    summary: "Download the tar file of an export",
    responses: { 200: { description: "The files of the volume. If the export fails, the connection breaks.", content: tarFile } },
    errors: contentErrors,
  },
  putVolumeContent: {
    method: "PUT",
    path: "/v2/volume-operations/{operationId}/content",
    summary: "Upload the tar file of an import",
    body: tarFile,
    responses: { 204: { description: "The agent has received the file, and the operation continues." } },
    errors: contentErrors,
  },
} as const satisfies Readonly<Record<string, Operation>>;
