import { Allocator } from "@mesolite/allocator";
import { err, must, ok, type Result } from "@mesolite/base";
import { parseResources, type Quantities, quantitiesOf } from "@mesolite/resources";
import type { MasterInfo } from "@mesolite/wire";
import type { MasterFlags } from "../state/flags.ts";

/** Creates an allocator from the master's flags. */
export function makeAllocator(flags: MasterFlags, info: MasterInfo): Allocator {
  const minimum = parseMinAllocatable(flags.minAllocatableResources);
  return new Allocator({
    minAllocatable: must(minimum.ok ? minimum.value : undefined, "valid --min_allocatable_resources"), // Validated when the flags were parsed.
    fairSharingExcluded: flags.fairSharingExcludedResourceNames,
    filterGpuResources: flags.filterGpuResources,
    allocationIntervalMs: flags.allocationIntervalMs,
    ...(flags.drawnOrder && { drawn: flags.drawnOrder }),
    ...(flags.preemptibleRoles.length > 0 && { preemptibleRoles: flags.preemptibleRoles }),
    region: info.domain?.fault_domain?.region.name,
  });
}

/**
 * Parses --min_allocatable_resources: alternatives separated by "|", as in "cpus:0.01|mem:32". An empty value means no minimum.
 */
export function parseMinAllocatable(text: string): Result<readonly Quantities[]> {
  const alternatives: Quantities[] = [];
  for (const alternative of text.split("|")) {
    if (alternative.trim() === "") continue;
    const parsed = parseResources(alternative);
    if (!parsed.ok) return err(parsed.error);
    alternatives.push(quantitiesOf(parsed.value));
  }
  return ok(alternatives);
}
