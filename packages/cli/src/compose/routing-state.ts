/** Reads what the routes of a project depend on. It sends no request for a project without Traefik's labels or access rules. */
import { type AppList, hasAccessRule } from "@mesolite/api";
import { type ConvertedProject, findTraefik, type RoutingState, withRouterLabels } from "@mesolite/compose";
import { marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

interface OpenApiDocument {
  readonly components?: { readonly schemas?: object };
}

/** @throws CommandError */
export async function routingStateOf(
  file: string,
  { id, apps }: ConvertedProject["group"],
  marathon: string,
): Promise<RoutingState> {
  const labelled = withRouterLabels(apps);
  const guarded = apps.find(({ expose }) => [expose].flat().some((entry) => entry && hasAccessRule(entry)));
  if (labelled.length === 0 && !guarded) return {};
  const { connection } = marathonAt(marathon);
  const [api, listed] = await Promise.all([
    optional(connection.get<OpenApiDocument>("/v2/openapi.json")),
    labelled.length > 0 ? optional(connection.get<AppList>("/v2/apps")) : undefined,
  ]);
  const ignoresAccessRules = !Object.entries(api?.components?.schemas ?? {}).some(
    ([name, schema]) => name.startsWith("Exposure") && JSON.stringify(schema).includes('"basicAuth"'),
  );
  if (guarded && ignoresAccessRules)
    throw new CommandError(
      `${file}: the cluster runs an older release, which would serve ${String(guarded["id"])} without its access rules. Upgrade the cluster first`,
    );
  return { ignoresAccessRules, traefikApp: findTraefik(id, labelled, listed?.apps ?? []) };
}
