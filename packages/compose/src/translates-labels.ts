/** Decides whether the proxies serve the Traefik labels of a project. They must not take over the hosts of a running Traefik. */
import type { Project } from "./load-project.ts";
import { booleanOf, field, optionalField } from "./node-values.ts";
import { traefikLabelsOf } from "./traefik-labels.ts";
import type { RoutedService } from "./traefik-routers.ts";

/** The key in the top-level `x-mesolite` that overrides the decision. */
export const traefikLabelsKey = "traefikLabels";

export function isTraefikImage(image: string): boolean {
  return /(^|\/)traefik([:@][^/]*)?$/.test(image);
}

/** @throws InvalidValue */
export function translatesLabels(services: readonly RoutedService[], project: Project): boolean {
  const { root, localFiles, problems } = project;
  const choice = optionalField(field(root, "x-mesolite"), traefikLabelsKey, booleanOf);
  const [first] = services.flatMap(traefikLabelsOf);
  // A deferred conversion is repeated when the cluster is known.
  if (!first || choice === false || localFiles === "deferred") return false;
  const reason = choice ? undefined : obstacleOf(services, project);
  if (reason === undefined) return true;
  const advice = `To choose, set the top-level key x-mesolite.${traefikLabelsKey} to true or false`;
  problems.warn(first.position, `Traefik's labels are not translated into routes, because ${reason}. ${advice}`);
  return false;
}

function obstacleOf(services: readonly RoutedService[], { cluster }: Project): string | undefined {
  const own = services.find(isTraefik);
  if (own) return `the service "${own.name}" runs Traefik`;
  return cluster?.traefikApp && `${cluster.traefikApp} runs Traefik, and can reach this project`;
}

/** An image that the project builds can have any name. */
function isTraefik({ name, image, node, labels }: RoutedService): boolean {
  const command = field(node, "command");
  const words = command?.kind === "list" ? command.items : [command];
  const readsLabels = words.some((word) => word?.kind === "scalar" && /--providers\.(docker|swarm)/i.test(word.text));
  return (
    name === "traefik" || isTraefikImage(image) || readsLabels || [...labels.values()].some(({ text }) => text === "api@internal")
  );
}
