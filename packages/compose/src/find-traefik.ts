import { posix } from "node:path";
import type { App, AppInput } from "@mesolite/api";
import type { ConvertedProject } from "./convert-compose.ts";
import { isRouterLabel } from "./traefik-labels.ts";
import { isTraefikImage } from "./translates-labels.ts";

export function withRouterLabels(apps: ConvertedProject["group"]["apps"]): readonly AppInput[] {
  return (apps as readonly AppInput[]).filter(({ labels }) => Object.keys(labels ?? {}).some(isRouterLabel));
}

/** Returns the ID of an app outside the project `id` that runs Traefik, and can reach one of the labelled services. */
export function findTraefik(id: string, labelled: readonly AppInput[], all: readonly App[]): string | undefined {
  // The full IDs of the project's networks are not known yet, because they depend on the teams.
  const names = new Set(
    labelled.flatMap(({ networks }) =>
      [networks ?? []].flat().flatMap((one) => (one?.name?.startsWith(`${id}/default`) ? [] : posix.basename(one?.name ?? ""))),
    ),
  );
  const canReach = ({ name }: { readonly name?: string | undefined }): boolean =>
    name === undefined || name.startsWith(`${id}/`) || names.has(posix.basename(name));
  const traefik = all.find(
    (app) => posix.dirname(app.id) !== id && isTraefikImage(app.container?.docker?.image ?? "") && app.networks.some(canReach),
  );
  return traefik?.id;
}
