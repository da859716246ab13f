import type { master } from "@mesolite/wire";
import type { ApiAnswer } from "../views/api-response.ts";
import type { Asked } from "./call.ts";

// Calls about the daemon's connections, process and machine: the API says what is wanted, the daemon does it.

export function subscribeToEvents({ format }: Asked<"SUBSCRIBE">): ApiAnswer {
  return { kind: "subscribeToEvents", format };
}

export function listFiles({ carried, format }: Asked<"LIST_FILES", master.Call_ListFiles>): ApiAnswer {
  return { kind: "listFiles", path: carried.path, format };
}

export function readFile({ carried, format }: Asked<"READ_FILE", master.Call_ReadFile>): ApiAnswer {
  return { kind: "readFile", ...carried, format };
}

export function setLoggingLevel({ carried }: Asked<"SET_LOGGING_LEVEL", master.Call_SetLoggingLevel>): ApiAnswer {
  return { kind: "setLoggingLevel", level: carried.level, durationMs: (carried.duration?.nanoseconds ?? 0) / 1e6 };
}
