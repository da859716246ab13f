import type { KeptImage } from "@mesolite/api";
import { holdsData, removedServices } from "../objections/hidden-data.ts";
import { viewOf } from "../permissions/permissions.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { serviceDataOf } from "../state/service-origins.ts";
import type { Read } from "./request.ts";
import { json } from "./responses.ts";

/** Lists the images of a project's services that have a writable volume, and of its removed services whose data remains. */
export const listKeptImages: Read = (state, _params, request) => {
  const [groupId, canView] = [absoluteId(request.query["group"]?.[0] ?? "/"), viewOf(state, request)];
  const deployed = state.projects.get(groupId)?.services.flatMap((id) => state.root.apps.get(id) ?? []) ?? [];
  const images = [...deployed.map(serviceDataOf), ...removedServices(state, groupId)]
    .filter(
      ({ id, mounts }) =>
        canView(id) && mounts.some((mount) => mount.isWritable && (state.root.apps.has(id) || holdsData(state, mount))),
    )
    .map(({ id, image, imageId }): KeptImage => ({ appId: id, image, imageId }));
  return json({ images });
};
