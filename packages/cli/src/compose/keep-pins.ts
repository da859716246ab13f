import type { AppInput } from "@mesolite/api";
import { isComposeService, labelsWith, propertiesOf } from "@mesolite/base";
import { ifAvailable, marathonAt } from "../cluster/request.ts";

/**
 * Adds the deployed image pins to the output of `convert`, so that applying it does not restart unchanged services.
 * @param text a definition as valid JSON, which Marathon has not validated yet
 */
export async function keepPins(text: string, marathon: string): Promise<string> {
  const group = JSON.parse(text) as { readonly id?: unknown; readonly apps?: unknown };
  if (typeof group.id !== "string" || !Array.isArray(group.apps)) return text;
  const deployed = (await ifAvailable(marathonAt(marathon).groups.get(group.id)))?.apps ?? [];
  const given = group.apps as readonly (AppInput | null)[];
  const apps = given.map((app) => {
    const [docker, current] = [app?.container?.docker, deployed.find(({ id }) => id === app?.id)];
    if (!app || !isComposeService(app) || typeof docker?.image !== "string" || docker.forcePullImage) return app;
    const [image, imageId] = [current?.container?.docker?.image, propertiesOf(current).imageId];
    if (image?.startsWith(`${docker.image}@`)) return { ...app, container: { ...app.container, docker: { ...docker, image } } };
    return imageId && image === docker.image ? { ...app, labels: { ...labelsWith({ imageId }), ...app.labels } } : app;
  });
  return apps.some((app, index) => app !== given[index]) ? JSON.stringify({ ...group, apps }) : text;
}
