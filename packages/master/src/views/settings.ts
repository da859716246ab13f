import type { maintenance, quota, Resource, WeightInfo } from "@mesolite/wire";
import { seesFrameworkId } from "../permissions/visibility.ts";
import { maintenanceStatus, scheduleOf } from "../state/maintenance.ts";
import type { ApiContext } from "./context.ts";

// What operators have set, as far as whoever asks may see it.

type Asking = Pick<ApiContext, "state" | "viewer">;

export function seenWeights({ state, viewer }: Asking): readonly WeightInfo[] {
  return [...state.weights].filter(([role]) => viewer.may("view_roles", role)).map(([role, weight]) => ({ role, weight }));
}

export function seenSchedule({ state, viewer }: Asking): maintenance.Schedule {
  return viewer.may("get_maintenance_schedules") ? scheduleOf(state) : {};
}

export function seenMaintenance({ state, viewer }: Asking): maintenance.ClusterStatus {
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

/** Quotas in both of their forms: `infos` is the one before limits existed and shows guarantees only. */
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
