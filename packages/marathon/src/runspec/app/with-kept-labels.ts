import { isComposeService, isSameJson, labelsWith, propertiesOf } from "@mesolite/base";
import type { App, RawApp } from "./app.ts";

/**
 * Adds the labels that were derived from a Compose file to an update that omits them. A whole definition that names its service is
 * the result of a conversion, so it has all the labels that it needs.
 */
export function withKeptLabels(sent: RawApp, current: App | undefined, isWhole: boolean): RawApp {
  if (!current || current.pod || !isComposeService(current) || (isWhole && isComposeService(sent))) return sent;
  const { portablePaths: _, imageId, entrypointArgs = 0, ...others } = propertiesOf(current);
  const kept = isWhole ? undefined : current;
  const { container = kept?.container, args = kept?.args } = sent;
  const derived = {
    ...others,
    // The agent would run the pinned image instead of the new one.
    imageId: container?.docker?.image === current.container?.docker?.image ? imageId : undefined,
    entrypointArgs: isSameJson(args?.slice(0, entrypointArgs), current.args?.slice(0, entrypointArgs)) ? entrypointArgs : 0,
  };
  const labels = sent.labels ? { ...labelsWith(derived), ...sent.labels } : labelsWith(derived, kept?.labels);
  if (!sent.container?.portMappings) return { ...sent, labels };
  const keyOf = ({ containerPort, hostPort, protocol = "tcp" }: Port): string => `${containerPort} ${hostPort} ${protocol}`;
  const ports = new Map(current.container?.portMappings?.map((port) => [keyOf(port), port]));
  const portMappings = sent.container.portMappings.map((port) => ({
    ...port,
    labels: { ...labelsWith(propertiesOf(ports.get(keyOf(port)))), ...port.labels },
  }));
  return { ...sent, labels, container: { ...sent.container, portMappings } };
}

/** An editor of one app sends all labels back. With the pin of the previous image, the agent would not run the new one. */
export function withoutStalePin(sent: RawApp, current: App): RawApp {
  const [image, { imageId }] = [sent.container?.docker?.image, propertiesOf(current)];
  const isStale = imageId && image && image !== current.container?.docker?.image && propertiesOf(sent).imageId === imageId;
  return isStale ? { ...sent, labels: labelsWith({ imageId: undefined }, sent.labels) } : sent;
}

type Port = Partial<Record<"containerPort" | "hostPort" | "protocol", number | string | undefined>>;
