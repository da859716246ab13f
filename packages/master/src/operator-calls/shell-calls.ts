import type { master } from "@mesolite/wire";
import type { ApiResult } from "../views/api-result.ts";
import type { ReadRequest } from "./call.ts";

// Calls that concern the daemon's connections, process or machine. The API only describes the action; the daemon performs it.

export function subscribeToEvents({ format }: ReadRequest<"SUBSCRIBE">): ApiResult {
  return { kind: "subscribeToEvents", format };
}

export function listFiles({ carried, format }: ReadRequest<"LIST_FILES", master.Call_ListFiles>): ApiResult {
  return { kind: "listFiles", path: carried.path, format };
}

export function readFile({ carried, format }: ReadRequest<"READ_FILE", master.Call_ReadFile>): ApiResult {
  return { kind: "readFile", ...carried, format };
}

export function setLoggingLevel({ carried }: ReadRequest<"SET_LOGGING_LEVEL", master.Call_SetLoggingLevel>): ApiResult {
  return { kind: "setLoggingLevel", level: carried.level, durationMs: (carried.duration?.nanoseconds ?? 0) / 1e6 };
}
