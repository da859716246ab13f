import type { ImageQuery, ImageReport } from "@mesolite/base";
import type { Viewer } from "@mesolite/http-api";
import { type HttpRequest, type HttpResponse, jsonResponse, textResponse } from "@mesolite/net";

export type InspectImage = (query: ImageQuery) => Promise<ImageReport>;

/** Leaves room for the largest secret. */
const maxBodyBytes = 256 * 1024;

/** Handles `POST /images/inspect`. A caller that may run any task can already make the agent pull and read any image. */
export async function imageRoute(
  request: Pick<HttpRequest, "readBody">,
  viewer: Viewer,
  inspect: InspectImage,
): Promise<HttpResponse> {
  const refusal = viewer.refusalOfAll("run_tasks");
  if (refusal !== undefined) return textResponse(403, refusal);
  const { image, pull, pullConfig, isConfined } = parsed(await request.readBody(maxBodyBytes)) ?? {};
  if (typeof image !== "string" || !/^[\w[][\w.:/@[\]-]{0,999}$/.test(image) || image.includes(".."))
    return textResponse(400, "'image' is not a valid image name");
  if (pull !== "never" && pull !== "missing" && pull !== "always")
    return textResponse(400, "'pull' must be never, missing or always");
  if (pullConfig !== undefined && typeof pullConfig !== "string") return textResponse(400, "'pullConfig' must be a string");
  return jsonResponse(await inspect({ image, pull, pullConfig, ...(isConfined === true && { isConfined }) }));
}

function parsed(body: Uint8Array): Readonly<Record<string, unknown>> | null {
  try {
    return JSON.parse(Buffer.from(body).toString()) as Record<string, unknown> | null;
  } catch {
    return null;
  }
}
