import { err, ok, type Result } from "@mesolite/base";
import type { Image } from "@mesolite/wire";

/** Returns the names in a list of `excluded_images`. APPC images are skipped, because the agent never has any. */
export function dockerImageNames(images: readonly Image[] = []): Result<readonly string[]> {
  const names = images.filter(({ type }) => type !== "APPC").map(({ docker }) => docker?.name ?? "");
  return names.includes("") ? err("each Docker image in excluded_images needs docker.name") : ok(names);
}
