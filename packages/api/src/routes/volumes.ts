/** The routes that move, back up, restore, export and import persistent volumes. */
import { dryRun, type Errors, type Operation, optionalText } from "../operation.ts";
import { integer, string } from "../schema.ts";
import { volumeBackupListSchema } from "../volume-backups.ts";
import { volumeOperationListSchema, volumeOperationRequestSchema, volumeOperationSchema } from "../volume-operations.ts";
import { volumeSizeSchema } from "../plan.ts";
import { change, changeErrors, deployed, json, returns } from "./shared-parts.ts";

const target = optionalText("Only those of this app, pod, job, group or volume.");

export const volumeRoutes = {
  resizeVolume: {
    method: "PUT",
    path: "/v2/volumes/{volumeId}/size",
    summary: "Change the size of a volume in every definition that mounts it",
    query: change,
    body: json(volumeSizeSchema),
    responses: deployed,
    errors: changeErrors("volumeNotFound"),
  },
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
    summary: "Move, back up, restore, export or import volumes, or verify or read a backup",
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
    query: { target, limit: integer("The maximum number of backups to return.").min(0).max(5_000).optional() },
    responses: { 200: returns(volumeBackupListSchema) },
    errors: { 422: ["invalidParameter"] },
  },
} as const satisfies Readonly<Record<string, Operation>>;

const tarFile = { "application/x-tar": string("A tar file.", { format: "binary" }) };
const contentErrors: Errors = { 404: ["notFound"], 409: ["conflict"] };

export const volumeContentRoutes = {
  getVolumeContent: {
    method: "GET",
    path: "/v2/volume-operations/{operationId}/content",
    summary: "Download the content of an export or a download",
    responses: {
      200: {
        description: "The files of the volume. If the export fails, the connection breaks.",
        content: { ...tarFile, "application/octet-stream": string("A single file.", { format: "binary" }) },
      },
    },
    errors: contentErrors,
  },
  putVolumeContent: {
    method: "PUT",
    path: "/v2/volume-operations/{operationId}/content",
    summary: "Upload the tar file of an import",
    body: tarFile,
    maxBodyBytes: Infinity,
    responses: { 204: { description: "The agent has received the file, and the operation continues." } },
    errors: contentErrors,
  },
} as const satisfies Readonly<Record<string, Operation>>;
