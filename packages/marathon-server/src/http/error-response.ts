import { type ApiError, type ErrorCode, errorCodeOfStatus } from "@mesolite/api";
import { type HttpResponse, type HttpError, jsonResponse } from "@mesolite/net";
import { UnknownAgentError } from "@mesolite/service";

/** Returns an error response in the format of Marathon's REST API. */
export function errorResponse(status: number, code: ErrorCode, message: string, details?: ApiError["details"]): HttpResponse {
  return jsonResponse({ message, details, code } satisfies ApiError, status);
}

/** Returns the response for an error that a handler threw. */
export function errorPage(error: HttpError): HttpResponse {
  const code = error instanceof UnknownAgentError ? "agentNotFound" : errorCodeOfStatus(error.status);
  return errorResponse(error.status, code, error.message);
}
