import {
  accepts,
  type ApiRequest,
  type ContentFormat,
  header,
  type HttpReply,
  mediaTypes,
  recordType,
  textReply,
} from "@mesolite/http-api";
import { err, ok, type Result } from "@mesolite/base";

/** The format of a streaming response. The body is always RecordIO, whatever the content type says. */
export interface StreamFormat {
  readonly messages: ContentFormat;
  readonly headers: Readonly<Record<string, string>>;
}

/**
 * Negotiates the response format in the same order as Apache Mesos. A client that accepts any media type gets RecordIO with the
 * content type `application/json`.
 */
export function streamFormat(request: ApiRequest): Result<StreamFormat, HttpReply> {
  const accept = header(request, "accept");
  const messageAccept = header(request, "message-accept");
  for (const messages of ["json", "protobuf"] as const) {
    if (!accepts(accept, mediaTypes[messages])) continue;
    return messageAccept === undefined
      ? ok({ messages, headers: { "Content-Type": mediaTypes[messages] } })
      : err(textReply(406, "Expecting 'Message-Accept' to be absent unless 'Accept' is application/recordio"));
  }
  const allowed = `${mediaTypes.json} or ${mediaTypes.protobuf}`;
  if (!accepts(accept, recordType)) return err(textReply(406, `Expecting 'Accept' to allow ${allowed} or ${recordType}`));
  const messages = (["json", "protobuf"] as const).find((format) => accepts(messageAccept, mediaTypes[format]));
  if (!messages) return err(textReply(406, `Expecting 'Message-Accept' to allow ${allowed}`));
  return ok({ messages, headers: { "Content-Type": recordType, "Message-Content-Type": mediaTypes[messages] } });
}

/** Whether the request body is a RecordIO stream. Only ATTACH_CONTAINER_INPUT has one. */
export function isStreamed(headers: ApiRequest["headers"]): boolean {
  return headers["content-type"] === recordType;
}

export function streamedMessages(headers: ApiRequest["headers"]): Result<ContentFormat, HttpReply> {
  const type = headers["message-content-type"];
  if (type === undefined) return err(textReply(400, "Expecting 'Message-Content-Type' to be set for streaming requests"));
  const format = (["json", "protobuf"] as const).find((one) => mediaTypes[one] === type);
  return format
    ? ok(format)
    : err(textReply(415, `Expecting 'Message-Content-Type' of ${mediaTypes.json} or ${mediaTypes.protobuf}`));
}
