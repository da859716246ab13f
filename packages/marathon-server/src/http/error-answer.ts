import { type ApiError, type ErrorCode, errorCodeOfStatus } from "@mesolite/api";
import { type Answer, type HttpError, jsonAnswer } from "@mesolite/net";
import { UnknownAgentError } from "@mesolite/service";

/** Returns an error response in the format of Marathon's REST API. */
export function errorAnswer(status: number, code: ErrorCode, message: string, details?: ApiError["details"]): Answer {
  return jsonAnswer({ message, details, code } satisfies ApiError, status);
}

/** Returns the response for an error that a handler threw. */
export function errorPage(error: HttpError): Answer {
  const code = error instanceof UnknownAgentError ? "agentNotFound" : errorCodeOfStatus(error.status);
  return errorAnswer(error.status, code, error.message);
}
