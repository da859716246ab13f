import { type ContentFormat, type HttpBody, type HttpReply, mediaTypes } from "@mesolite/http-api";
import type { master } from "@mesolite/wire";
import type { ApiContext } from "../views/context.ts";

/** A validated operator API read, with the context in which it is served. */
export interface ReadRequest<Type extends master.Call_Type = master.Call_Type, Carried = unknown> {
  readonly type: Type;
  readonly carried: Carried;
  /** The requested response format. */
  readonly format: ContentFormat;
  /** Whether the URL has `?view=brief`, with which GET_STATE omits executors, and most fields of tasks and agents. */
  readonly isBrief?: boolean;
  readonly context: ApiContext;
}

export function respond({ format }: ReadRequest, body: HttpBody, headers: Readonly<Record<string, string>> = {}): HttpReply {
  return { kind: "reply", status: 200, headers: { "Content-Type": mediaTypes[format], ...headers }, body };
}

/** The core's response to a write: 200 without a body, 202 if an agent has yet to apply it, or an error. */
export type OperatorResponse =
  | { readonly status: 200 | 202 }
  | { readonly status: 400 | 404 | 409 | 501; readonly message: string };
