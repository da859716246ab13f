import type { Quantities } from "@mesolite/resources";

export interface AllocatorOptions {
  /** `--min_allocatable_resources`: an offer must satisfy one of these alternatives. An empty list means no minimum. */
  readonly minAllocatable: readonly Quantities[];
  /** `--fair_sharing_excluded_resource_names`: the scalar resources that are ignored when shares are computed. */
  readonly fairSharingExcluded: readonly string[];
  /** `--filter_gpu_resources`: offer agents with GPUs only to frameworks that declare GPU_RESOURCES. */
  readonly filterGpuResources: boolean;
  /** `--allocation_interval`, which is also the minimum duration of a filter. */
  readonly allocationIntervalMs: number;
  /** The region of the master's fault domain; agents elsewhere are remote. */
  readonly region: string | undefined;
  /**
   * Whether roles (`--role_sorter=random`) and frameworks (`--framework_sorter=random`) are ordered by a weighted random draw. If
   * absent, both are ordered by share.
   */
  readonly drawn?: { readonly roles: boolean; readonly frameworks: boolean };
  /** `--preemptible_roles`: these roles and their sub-roles may borrow the idle guarantees of other roles. */
  readonly preemptibleRoles?: readonly string[];
}

/** The Apache Mesos defaults. */
export const DEFAULT_ALLOCATOR_OPTIONS: AllocatorOptions = {
  minAllocatable: [new Map([["cpus", 10]]), new Map([["mem", 32_000]])],
  fairSharingExcluded: [],
  filterGpuResources: true,
  allocationIntervalMs: 1000,
  region: undefined,
};
