import { err, isStoredImage, ok, type Result } from "@mesolite/base";
import type { ApiResponse } from "../messages.ts";
import { invalid } from "../refusal.ts";
import { violation } from "../runspec/failure.ts";
import type { PinImage } from "./request.ts";
import { refusalResponse } from "./responses.ts";

/** The fields that lead from a request to its apps, pods and jobs, and from those to their images. */
const containing = ["definitions", "groups", "apps", "pods", "run", "container", "containers", "ucr", "docker", "image"];

/** Adds its ID to the name of each stored image in a request body, in place, so that a later push does not change the version. */
export function pinImages(value: unknown, pin: PinImage, path = ""): Result<void, ApiResponse> {
  if (typeof value !== "object" || value === null) return ok(undefined);
  const fields = value as Record<string, unknown>;
  const field = path.endsWith("/docker") ? "image" : path.endsWith("/image") ? "id" : undefined;
  const reference = field && fields[field];
  if (field && typeof reference === "string" && isStoredImage(reference)) {
    const pinned = pin(reference);
    if (!pinned.ok) {
      const { message, isForbidden } = pinned.error;
      return err(
        refusalResponse(isForbidden ? { kind: "forbidden", message } : invalid([violation(`${path}/${field}`, message)])),
      );
    }
    fields[field] = pinned.value;
  }
  for (const key of Array.isArray(value) ? value.keys() : containing) {
    if (typeof fields[key] !== "object") continue;
    const inner = pinImages(fields[key], pin, typeof key === "number" ? `${path}(${key})` : `${path}/${key}`);
    if (!inner.ok) return inner;
  }
  return ok(undefined);
}
