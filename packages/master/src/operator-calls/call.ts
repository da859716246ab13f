import { type ContentFormat, type HttpBody, type HttpReply, mediaTypes } from "@mesolite/http-api";
import type { master } from "@mesolite/wire";
import type { ApiContext } from "../views/context.ts";

/** A read of the operator API that is complete, and the moment at which it is asked. */
export interface Asked<Type extends master.Call_Type = master.Call_Type, Carried = unknown> {
  readonly type: Type;
  readonly carried: Carried;
  /** In which the answer is wanted. */
  readonly format: ContentFormat;
  readonly context: ApiContext;
}

export function respond({ format }: Asked, body: HttpBody, headers: Readonly<Record<string, string>> = {}): HttpReply {
  return { kind: "reply", status: 200, headers: { "Content-Type": mediaTypes[format], ...headers }, body };
}

/** The core's answer to a write: 200 without a body (202 where an agent has yet to hear of it), or why it was not done. */
export type OperatorAnswer =
  | { readonly status: 200 | 202 }
  | { readonly status: 400 | 404 | 409 | 501; readonly sentence: string };
