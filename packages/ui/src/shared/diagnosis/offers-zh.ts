/** The Chinese catalogue of the master's reasons for not making offers. */
import type { AgentOffers, Amounts, HiddenRole, OfferChange, OfferReason, ReasonCount, RoleOffers } from "@mesolite/api";
import { mib, span, trim } from "../format.ts";
import { renderer } from "./translate.ts";

type ReasonOf<Kind> = Extract<OfferReason, { kind: Kind }>;
type Holder = ReasonOf<"nothingFree">["holders"][number];

export const hiddenRole: HiddenRole = "that is hidden from you";
/** Mesos treats a decline filter of a year or more as permanent. */
const permanentMs = 365 * 24 * 3600_000;

const resourceNames: Readonly<Record<string, string>> = {
  cpus: "CPU",
  mem: "内存",
  disk: "磁盘",
  gpus: "GPU",
  network_bandwidth: "网络带宽",
  ports: "端口",
};

export function resourceName(name: string): string {
  return resourceNames[name] ?? name;
}

/** An amount with its unit, without the name of the resource. */
export function quantity(name: string, amount: number): string {
  if (name === "mem" || name === "disk") return mib(amount);
  if (name === "cpus") return `${Math.round(amount * 1000) / 1000} 核`;
  return name === "network_bandwidth" ? `${trim(amount)} Mbit/s` : `${trim(amount)} 个`;
}

export function amounts(all: Amounts): string {
  const parts = Object.entries(all).map(([name, amount]) => `${resourceName(name)} ${quantity(name, amount)}`);
  return parts.join("、") || "无";
}

export function since(atMs: number): string {
  return span(Date.now() - atMs);
}

function resources(all: Holder["resources"]): string {
  const parts = all.map(({ name, scalar }) => (scalar ? amounts({ [name]: scalar.value }) : resourceName(name)));
  return parts.join("、") || "无";
}

export function framework({ frameworkId, frameworkName, role }: Pick<Holder, "frameworkId" | "frameworkName" | "role">): string {
  return `${frameworkId === "" ? "您无权查看的框架" : `框架 ${frameworkName}`}${role === hiddenRole ? "" : `（角色 ${role}）`}`;
}

function allocations({ holders, reservedFor }: ReasonOf<"nothingFree" | "tooSmall">): string[] {
  const held = holders.map((holder) => {
    const offered = Object.keys(holder.offered).length === 0 ? "" : `，其中尚未答复的邀约占 ${amounts(holder.offered)}`;
    return `${framework(holder)}占用了 ${resources(holder.resources)}，已持续 ${since(holder.sinceMs)}${offered}`;
  });
  const roles = reservedFor.map((role) => (role === hiddenRole ? "您无权查看的角色" : `角色 ${role}`));
  return roles.length === 0 ? held : [...held, `其余空闲资源已预留给${roles.join("、")}`];
}

const reactivate = "重新启用该节点：mesolite undrain HOST";

const bans: Readonly<Record<ReasonOf<"agentInactive">["why"], { readonly reason: string; readonly change: string }>> = {
  notConnected: { reason: "该节点未连接到主节点", change: "恢复该节点与主节点的连接" },
  deactivated: { reason: "该节点已被管理员停用", change: reactivate },
  draining: { reason: "该节点正在排空：现有任务正在停止，也不再接受新任务", change: `等待排空完成，然后${reactivate}` },
  drained: { reason: "该节点已排空，重新启用之前不接受任务", change: reactivate },
  notListed: { reason: "该主机不在 --whitelist 文件中", change: "将该主机加入 --whitelist 文件" },
  shuttingDown: { reason: "该机器正在关机", change: "等待该机器重新启动" },
  manyExecutors: {
    reason: "该节点的执行器数量已达到 --max_executors_per_agent 上限",
    change: "等待某个执行器退出，或调高 --max_executors_per_agent",
  },
};

const reason = renderer<OfferReason, "kind">("kind", {
  agentInactive: ({ why }) => bans[why].reason,
  constraint: () => "框架的邀约约束排除了该节点",
  nothingFree: (item) => ["没有可供此角色使用的空闲资源", ...allocations(item)].join("；"),
  tooSmall: (item) =>
    [`空闲资源（${resources(item.free)}）低于邀约的下限（${item.least.map(amounts).join("，或 ")}）`, ...allocations(item)].join(
      "；",
    ),
  gpus: () => "该节点有 GPU，而框架未声明 GPU_RESOURCES 能力",
  region: ({ agentRegion }) => `该节点位于区域 ${agentRegion}，与主节点不同，而框架未声明 REGION_AWARE 能力`,
  incapable: () => "空闲的是共享资源、可撤销资源或细化预留的资源，而框架未声明相应的能力",
  quotaLimit: ({ role, limit, consumed }) =>
    `角色 ${role} 的剩余配额不足以发出邀约（${limit && consumed ? `上限：${amounts(limit)}；已用：${amounts(consumed)}` : "查看具体数值需要 get_quotas 权限"}）`,
  headroom: ({ required }) => `空闲资源需留作其他角色的配额保证（尚缺：${amounts(required)}）`,
  held: (item) => `主节点正在为${framework(item)}等待中的任务积攒该节点的空闲资源`,
  multiRole: () => "该节点版本过旧，不支持 MULTI_ROLE 框架",
  hierarchicalRole: () => "该节点版本过旧，不支持分层角色",
  filtered: ({ sinceMs }) => `框架在 ${since(sinceMs)}前拒绝了该节点的邀约`,
  wouldBeOffered: ({ isDrawn, first, ahead }) => {
    if (isDrawn) return "可以发出邀约：每轮分配会随机选择框架";
    if (first === undefined) return "可以发出邀约：下一轮分配时即会发出";
    return `可以发出邀约，但按份额或配额保证，${framework(first)}${ahead > 1 ? `等 ${ahead} 个框架` : ""}排在前面`;
  },
});

export function agentOffers({ reason: item, lacking, lost }: AgentOffers): string | undefined {
  const cause = reason(item);
  const text = cause && lacking ? `${cause}；该节点还差 ${amounts(lacking)} 才能运行一个任务` : cause;
  return text && lost ? `${text}；该节点已失联，但 --agent_removal_rate_limit 推迟了对它的移除，其任务仍被视为运行中` : text;
}

const change = renderer<OfferChange, "kind">("kind", {
  activateAgent: () => "连接并启用该节点",
  relaxOfferConstraints: () => "放宽框架的邀约约束，使其包含该节点",
  free: (item) => `在该节点上释放资源：${amounts(item.amounts)}`,
  enlarge: ({ least, total }) => `调低框架的邀约下限（${amounts(least)}），或改用更大的节点（该节点总量：${amounts(total)}）`,
  frameworkCapabilities: ({ capabilities }) => `让框架声明 ${capabilities.join("、")} 能力`,
  agentCapability: ({ capability }) => `将该节点升级到支持 ${capability} 的版本`,
  raiseLimit: (item) => `调高角色 ${item.role} 的配额上限，需增加：${amounts(item.amounts)}`,
  lowerGuarantees: (item) => `调低尚未满足的配额保证，需减少：${amounts(item.amounts)}`,
  awaitHold: () => "等待该节点为之保留资源的任务启动",
  wait: ({ untilMs }) =>
    `${untilMs - Date.now() >= permanentMs ? "" : `等待 ${span(untilMs - Date.now())}，或`}让框架重新请求邀约（REVIVE）`,
});

export function offerChange(item: OfferChange, { reason: why }: AgentOffers): string | undefined {
  return item.kind === "activateAgent" && why.kind === "agentInactive" ? bans[why.why].change : change(item);
}

export const reasonCount = renderer<ReasonCount, "kind">("kind", {
  machineDown: () => "停机维护中，需管理员恢复上线",
  agentInactive: () => "未连接、已排空、已停用，或被主节点的参数排除",
  constraint: () => "被框架的邀约约束排除",
  nothingFree: () => "没有空闲资源：已被框架占用或预留给其他角色",
  tooSmall: () => "空闲资源低于邀约的下限",
  gpus: () => "有 GPU，而框架未声明 GPU_RESOURCES 能力",
  region: () => "与主节点不在同一区域",
  incapable: () => "框架未声明使用这些空闲资源所需的能力",
  quotaLimit: () => "角色的剩余配额不足以发出邀约",
  headroom: () => "需留作其他角色的配额保证",
  held: () => "正在为等待中的任务积攒资源",
  multiRole: () => "版本过旧，不支持 MULTI_ROLE 框架",
  hierarchicalRole: () => "版本过旧，不支持分层角色",
  filtered: () => "最近被框架拒绝过",
  wouldBeOffered: () => "可用，轮到此框架时即会发出邀约",
});

export function roleOffers({ role, reason: item, summary }: RoleOffers): string | undefined {
  if (item === undefined) return summary.map((count) => `${count.agents} 个节点：${reasonCount(count) ?? count.text}`).join("；");
  const down = summary.find(({ kind }) => kind === "machineDown");
  return renderer<typeof item, "kind">("kind", {
    notSubscribed: () => `框架未订阅角色 ${role}`,
    inactive: ({ sinceMs }) => `框架已断开连接 ${since(sinceMs)}`,
    suppressed: ({ sinceMs }) => `框架在 ${since(sinceMs)}前暂停了角色 ${role} 的邀约，重新请求（REVIVE）之前不会再收到`,
    recovering: () => "主节点刚刚当选，在足够多的代理节点重新注册之前不会发出邀约",
    noAgents: () => `没有代理节点注册到主节点${down ? `，另有 ${down.agents} 台机器停机维护中` : ""}`,
  })(item);
}
