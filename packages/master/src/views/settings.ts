import type { maintenance, quota, Resource, WeightInfo } from "@mesolite/wire";
import { seesFrameworkId } from "../permissions/visibility.ts";
import { maintenanceStatus, scheduleOf } from "../state/maintenance.ts";
import type { ApiContext } from "./context.ts";

// Views of operator settings, filtered by what the caller may see.

type ViewContext = Pick<ApiContext, "state" | "viewer">;

export function visibleWeights({ state, viewer }: ViewContext): readonly WeightInfo[] {
  return [...state.weights].filter(([role]) => viewer.may("view_roles", role)).map(([role, weight]) => ({ role, weight }));
}

export function visibleSchedule({ state, viewer }: ViewContext): maintenance.Schedule {
  return viewer.may("get_maintenance_schedules") ? scheduleOf(state) : {};
}

export function visibleMaintenanceStatus({ state, viewer }: ViewContext): maintenance.ClusterStatus {
  if (!viewer.may("get_maintenance_statuses")) return {};
  const status = maintenanceStatus(state);
  if (viewer.seesAll) return status;
  return {
    ...status,
    draining_machines: status.draining_machines?.map(({ id, statuses }) => ({
      id,
      statuses: statuses?.filter(({ framework_id }) => seesFrameworkId(viewer, state, framework_id.value)),
    })),
  };
}

/** Returns quotas in both formats. `infos` is the legacy format, which has only guarantees. */
export function quotaStatus({ state, viewer }: Pick<ApiContext, "state" | "viewer">): quota.QuotaStatus {
  const configs = [...state.quotas.values()].filter(({ role }) => viewer.may("get_quotas", role));
  return { infos: configs.map(quotaInfo), configs };
}

function quotaInfo(config: quota.QuotaConfig): quota.QuotaInfo {
  const guarantee = Object.entries(config.guarantees ?? {}).map(([name, scalar]): Resource => ({
    name,
    type: "SCALAR",
    scalar: { value: scalar.value },
  }));
  return { role: config.role, guarantee };
}
