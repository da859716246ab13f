import { type ContentFormat, type HttpReply, mediaTypes } from "@mesolite/http-api";
import type { HttpResponse } from "@mesolite/net";
import type { MessageCodec } from "@mesolite/wire";

/** Converts a reply from a routing table to an HTTP response. */
export function toResponse({ status, headers, body }: HttpReply): HttpResponse {
  return { status, headers, body };
}

/** Encodes a v1 response in the requested format. */
export function inFormat<M>(format: ContentFormat, codec: MessageCodec<M>, response: M): HttpResponse {
  return {
    status: 200,
    contentType: mediaTypes[format],
    body: format === "json" ? codec.toJsonText(response) : codec.encode(response),
  };
}
