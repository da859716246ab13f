import type { AnySchema, Parsed } from "@mesolite/api";
import { err, type Result } from "@mesolite/base";
import type { ApiResponse } from "../messages.ts";
import { readJson } from "../runspec/read-json.ts";
import { parseBody } from "./parse-body.ts";
import { errorResponse, refusalResponse } from "./responses.ts";

/** Validates the body of a request that the server handles itself. */
export function readRequest<S extends AnySchema>(schema: S, body: Uint8Array): Result<Parsed<S>, ApiResponse> {
  const parsed = parseBody({ body, headers: {} });
  if (!parsed.ok) return err(errorResponse(400, "invalidJson", "Invalid JSON", parsed.error));
  const read = readJson(schema, parsed.value);
  return read.ok ? read : err(refusalResponse(read.error));
}
