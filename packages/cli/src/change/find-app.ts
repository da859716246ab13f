import type { App, Group, PodDefinition } from "@mesolite/api";
import { ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

export type FoundApp =
  | { readonly kind: "apps"; readonly id: string; readonly definition: App }
  | { readonly kind: "pods"; readonly id: string; readonly definition: PodDefinition };

export type Found = FoundApp | { readonly kind: "groups"; readonly id: string; readonly definition: Group };

/** Converts a name, with or without a leading slash, to an absolute ID. */
export function idOf(name: string): string {
  const id = `/${name.replace(/^\/+|\/+$/g, "")}`;
  if (id === "/") throw new CommandError("Specify an app ID, such as /shop/web");
  return id;
}

/** Returns the ID that a listing is limited to, and a test for the IDs at or below it. Without a name, that is the root group. */
export function scopeOf(name = "/"): { readonly id: string; readonly contains: (other: string) => boolean } {
  const id = `/${name.replace(/^\/+|\/+$/g, "")}`;
  return { id, contains: (other) => id === "/" || other === id || other.startsWith(`${id}/`) };
}

/** Looks up an app, a pod or a group by name. */
export async function find(name: string, marathon: string): Promise<Found | undefined> {
  const id = idOf(name);
  const client = marathonAt(marathon);
  const app = await optional(client.apps.get(id));
  if (app) return { kind: "apps", id, definition: app };
  const pod = await optional(client.pods.get(id));
  if (pod) return { kind: "pods", id, definition: pod };
  const group = await optional(client.groups.get(id));
  // A path that ends in /apps or /versions returns a list instead of a group.
  return group?.id === id ? { kind: "groups", id, definition: group } : undefined;
}

/** @throws CommandError if the name is not an app or pod */
export async function findApp(name: string, marathon: string): Promise<FoundApp> {
  const found = await find(name, marathon);
  if (!found) throw new CommandError(`App ${name} not found. Run "mesolite apps" to list the apps`);
  if (found.kind === "groups") throw new CommandError(`${found.id} is a group. Specify one of its apps`);
  return found;
}

/** Whether the name is the whole ID of an app, pod or job that the user may view. @throws CommandError */
export async function isAppOrJob(name: string, marathon: string): Promise<boolean> {
  const { apps, pods, jobs } = marathonAt(marathon);
  const id = idOf(name);
  const others = Promise.all([ifAvailable(pods.get(id)), ifAvailable(jobs.get(name))]);
  others.catch(() => {});
  if ((await ifAvailable(apps.get(id)))?.id === id) return true;
  const [pod, job] = await others;
  return pod?.id === id || job?.id === name;
}
