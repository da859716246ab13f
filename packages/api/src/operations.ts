/** The route table: every route that Marathon serves. The keys are the operation IDs of the OpenAPI document. */
import type { Operation } from "./operation.ts";
import { appOperations } from "./routes/apps.ts";
import { clusterOperations } from "./routes/cluster.ts";
import { groupOperations } from "./routes/groups.ts";
import { jobOperations } from "./routes/jobs.ts";
import { podOperations } from "./routes/pods.ts";
import { releaseOperations } from "./routes/releases.ts";
import { serverHandledOperations } from "./routes/server.ts";
import { systemOperations } from "./routes/system.ts";
import { volumeContentRoutes, volumeRoutes } from "./routes/volumes.ts";

const core = {
  ...systemOperations,
  ...appOperations,
  ...podOperations,
  ...groupOperations,
  ...releaseOperations,
  ...clusterOperations,
  ...volumeRoutes,
  ...jobOperations,
};

const server = { ...serverHandledOperations, ...volumeContentRoutes };

export type CoreOperationId = keyof typeof core;
export type ServerOperationId = keyof typeof server;

type All = typeof core & typeof server;
export type WriteOperationId = { [Id in keyof All]: All[Id]["method"] extends "GET" ? never : Id }[keyof All];

/** The routes that Marathon's state machine serves. Order matters: the first route that matches a request serves it. */
export const coreOperations: Readonly<Record<CoreOperationId, Operation>> = core;

/** The routes that need IO, which the server handles itself. They are matched first. */
export const serverOperations: Readonly<Record<ServerOperationId, Operation>> = server;

export const operations: Readonly<Record<CoreOperationId | ServerOperationId, Operation>> = { ...serverOperations, ...core };
