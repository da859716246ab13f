import { isComposeService, isSameJson, labelsWith, propertiesOf } from "@mesolite/base";
import type { App, RawApp } from "./app.ts";

/**
 * Adds the labels that were derived from a Compose file to an update that omits them. A whole definition that names its service is
 * the result of a conversion, so it has all the labels that it needs.
 */
export function withKeptLabels(sent: RawApp, current: App | undefined, isWhole: boolean): RawApp {
  if (!current || current.pod || !isComposeService(current)) return sent;
  if (isWhole && isComposeService(sent)) return withSecretFiles(sent, current);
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

/** `convert` omits the mode and owner of a secret, which would make the file readable by all. */
function withSecretFiles(sent: RawApp, current: App): RawApp {
  const deployed = new Map(current.container?.volumes.map(({ containerPath, secretFile }) => [containerPath, secretFile]));
  const volumes = sent.container?.volumes?.map((volume) => {
    const secretFile = volume.secret !== undefined && !volume.secretFile && deployed.get(volume.containerPath);
    return secretFile ? { ...volume, secretFile } : volume;
  });
  return sent.container && volumes ? { ...sent, container: { ...sent.container, volumes } } : sent;
}

/** An editor of one app sends all labels back. With the pin of the previous image, the agent would not run the new one. */
export function withoutStalePin(sent: RawApp, current: App): RawApp {
  const [image, { imageId }] = [sent.container?.docker?.image, propertiesOf(current)];
  const isStale = imageId && image && image !== current.container?.docker?.image && propertiesOf(sent).imageId === imageId;
  return isStale ? { ...sent, labels: labelsWith({ imageId: undefined }, sent.labels) } : sent;
}

type Port = Partial<Record<"containerPort" | "hostPort" | "protocol", number | string | undefined>>;
