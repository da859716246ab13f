import { err, ok, type Result } from "@mesolite/base";
import type { Engine } from "./engine.ts";
import type { ContainerBody } from "./run-options.ts";

/** The API of Docker 29.8. Older engines and Podman ignore `HostConfig.Umask` without an error. */
const umaskApiMinor = 56;

export const needsShellText = "with umask, an image needs /bin/sh unless the agent has Docker 29.8 or newer";

interface ImageCommand {
  readonly Config?: { readonly Entrypoint?: readonly string[] | null; readonly Cmd?: readonly string[] | null };
}

/**
 * Lets a shell set the mask if the engine cannot. The shell replaces itself with the command, which is still process 1.
 * @returns whether the container now needs a shell
 * @throws EngineError
 */
export async function adaptUmask(body: ContainerBody, engine: Engine): Promise<Result<boolean>> {
  const mask = body.HostConfig["Umask"];
  if (typeof mask !== "number") return ok(false);
  const { apiMinor, isPodman } = await engine.ping();
  if (apiMinor >= umaskApiMinor && !isPodman) return ok(false);
  // Debian's shell does not pass such variables on.
  const lost = body.Env.map((entry) => entry.split("=")[0]!).find((name) => !/^[A-Za-z_]\w*$/.test(name));
  if (lost !== undefined)
    return err(`umask cannot be combined with the variable ${lost} before Docker 29.8; remove umask, or upgrade the engine`);
  const { Config } = await engine.call<ImageCommand>({ method: "GET", path: `/images/${body.Image}/json` });
  // As in the engine, an entrypoint discards the image's command, and an empty one only does that.
  const command = body.Entrypoint
    ? [...body.Entrypoint.filter((word) => word !== ""), ...(body.Cmd ?? [])]
    : [...(Config?.Entrypoint ?? []), ...(body.Cmd ?? Config?.Cmd ?? [])];
  if (command.length === 0) return ok(false); // The engine reports that.
  body.Entrypoint = ["/bin/sh", "-c", `umask 0${mask.toString(8)} && exec "$@"`, "sh"];
  body.Cmd = command;
  return ok(true);
}
