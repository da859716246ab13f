import { catalogue } from "../../shared/language.ts";

export const roleMessages = catalogue({
  en: {
    searchRoles: "Search roles",
    noRoles: "No role is in use.",
    edit: "Change",
    none: "–",
    editRole: (role: string) => `Role ${role}`,
    weightHint: "A role with weight 2 gets twice the share of a role with weight 1.",
    quotaHint: "Leave a field empty for no guarantee or no limit. Running tasks are not affected.",
    save: "Save",
    forceQuota: "Force the quota even if it conflicts with cluster capacity or current usage",
    noQuotaBelow: "Only top-level roles can have a quota.",
    megabytes: "MiB",
  },
  zh: {
    searchRoles: "搜索角色",
    noRoles: "没有使用中的角色。",
    edit: "修改",
    none: "–",
    editRole: (role: string) => `角色 ${role}`,
    weightHint: "权重为 2 的角色得到的份额是权重为 1 的两倍。",
    quotaHint: "留空表示不设配额保证或上限。运行中的任务不受影响。",
    save: "保存",
    forceQuota: "即使与集群容量或当前用量冲突，也强制设置配额",
    noQuotaBelow: "只有顶层角色可以有配额。",
    megabytes: "MiB",
  },
});
