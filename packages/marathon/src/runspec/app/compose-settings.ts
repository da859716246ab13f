/** The `compose` field of an app: the labels that show it, and what an update keeps of it. */
import { composeDefaultVolumeMiB, isSameJson, labelsWith, propertiesOf, volumeLimitMiB } from "@mesolite/base";
import type { App, RawApp } from "./app.ts";
import { mergeService } from "./merge-service.ts";

/** Writes the labels that are a view of a service's fields. Its tasks carry them to the agents. */
export function withLabelsOfFields(app: App): App {
  const { compose, container } = app;
  if (!compose) return app;
  const { service: composeService, entrypointArgs, configDigest, imageId, imageHosts, translatesTraefik } = compose;
  const limitedVolumes = container?.volumes.flatMap(({ containerPath, persistent }) =>
    persistent?.size === composeDefaultVolumeMiB ? containerPath : [],
  );
  const portMappings = container?.portMappings?.map((port) => ({
    ...port,
    labels: labelsWith({ hostProtocol: port.hostProtocol, isKept: port.isKept }, port.labels),
  }));
  const view = { composeService, entrypointArgs, configDigest, imageId, imageHosts, translatesTraefik, limitedVolumes };
  return { ...app, labels: labelsWith(view, app.labels), container: container && { ...container, portMappings } };
}

/** Reads the view of a definition that lacks the fields, as one from `/classic` does. */
export function withFieldsOfLabels<Definition extends App | RawApp>(app: Definition): Definition {
  const properties = propertiesOf(app);
  const { composeService: service, entrypointArgs, configDigest, imageId, imageHosts, translatesTraefik } = properties;
  if (app.compose || service === undefined) return app;
  const { container } = app;
  const volumes = container?.volumes?.map((volume) => {
    const { containerPath, persistent } = volume;
    const size = volumeLimitMiB(persistent?.size, containerPath, properties);
    return persistent ? { ...volume, persistent: { ...persistent, size } } : volume;
  });
  const portMappings = container?.portMappings?.map((port) => {
    const { hostProtocol, isKept } = propertiesOf(port);
    return { ...port, hostProtocol, isKept };
  });
  return {
    ...app,
    compose: { service, entrypointArgs, configDigest, imageId, imageHosts, translatesTraefik },
    container: container && { ...container, volumes, portMappings },
  };
}

/**
 * A whole definition with `compose` is merged with the deployed service. An update that omits `compose` keeps it, except for the parts
 * that describe a field which the update changes.
 * @param services the number of services that are sent together
 */
export function withKeptSettings(sent: RawApp, current: App | undefined, isWhole: boolean, services = 1): RawApp {
  const given = isWhole ? withFieldsOfLabels(sent) : sent;
  if (given.compose) return isWhole ? mergeService(given, current?.compose && current, services) : given;
  if (!current?.compose) return sent;
  const { container, args } = isWhole
    ? sent
    : { container: sent.container ?? current.container, args: sent.args ?? current.args };
  const { imageId, entrypointArgs: count = 0 } = current.compose;
  const compose = {
    ...current.compose,
    imageId: container?.docker?.image === current.container?.docker?.image ? imageId : undefined,
    entrypointArgs: count && isSameJson(args?.slice(0, count), current.args?.slice(0, count)) ? count : undefined,
  };
  return { ...sent, compose };
}

/** An editor of one app sends all fields back. With the pin of the previous image, the agent would not run the new one. */
export function withoutStalePin(sent: RawApp, current: App): RawApp {
  const [{ compose }, image] = [sent, sent.container?.docker?.image];
  const isStale = image && image !== current.container?.docker?.image && compose?.imageId === current.compose?.imageId;
  return compose && isStale ? { ...sent, compose: { ...compose, imageId: undefined } } : sent;
}
