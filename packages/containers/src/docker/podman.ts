import type { Engine } from "./engine.ts";
import type { ContainerBody } from "./run-options.ts";

/**
 * Renames the settings of the `bridge` network, such as a MAC address, if the engine is Podman. Podman accepts `bridge` as a
 * network mode, but expects that network's settings under the name `default`.
 * @throws EngineError
 */
export async function adaptToPodman(body: ContainerBody, engine: Engine): Promise<void> {
  const { bridge, ...others } = body.NetworkingConfig?.EndpointsConfig ?? {};
  if (bridge && (await isPodman(engine))) body.NetworkingConfig = { EndpointsConfig: { ...others, default: bridge } };
}

export async function isPodman(engine: Engine): Promise<boolean> {
  return (await engine.ping()).isPodman;
}
