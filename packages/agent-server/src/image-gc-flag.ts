import { dockerImageNames } from "@mesolite/agent";
import type { ImageGcConfig } from "@mesolite/containers";
import { jsonFlag, StartError } from "@mesolite/service";
import { flags } from "@mesolite/wire";

const example = '{"image_disk_headroom":0.1,"image_disk_watch_interval":{"nanoseconds":60000000000}}';

/**
 * Parses `--image_gc_config`.
 * @throws StartError
 */
export function imageGcFlag(text: string | undefined): ImageGcConfig {
  if (text === undefined) return { headroom: 0, intervalMs: 60_000, excludedImages: [] };
  const config = jsonFlag("agent", "image_gc_config", text, flags.ImageGcConfig, example);
  const invalid = (problem: string): StartError => new StartError(`agent: --image_gc_config: ${problem}`);
  const headroom = config.image_disk_headroom;
  if (!(headroom >= 0 && headroom <= 1)) throw invalid("image_disk_headroom must be a fraction from 0.0 to 1.0");
  const intervalMs = config.image_disk_watch_interval.nanoseconds / 1e6;
  if (intervalMs < 1_000) throw invalid("image_disk_watch_interval must be 1000000000 nanoseconds (1 second) or more");
  const excluded = dockerImageNames(config.excluded_images);
  if (!excluded.ok) throw invalid(excluded.error);
  return { headroom, intervalMs, excludedImages: excluded.value };
}
