/** The Chinese catalogue of the explanations of a full cluster. */
import type { Amounts, PlannedPreemption, SharingFact, SharingRemedy } from "@mesolite/api";
import { span } from "../format.ts";
import { amounts, framework, hiddenRole, resourceName } from "./offers-zh.ts";
import { renderer } from "./translate.ts";

type FactOf<Kind> = Extract<SharingFact, { kind: Kind }>;
type Subject = FactOf<"preempted">["beneficiary"];

const claims = { guarantee: "配额保证", fairShare: "公平份额" } as const;

const isEmpty = (all: Amounts): boolean => Object.keys(all).length === 0;
const subject = (item: Subject): string => `${framework(item)}${item.name === "" ? "" : `中的 ${item.name} `}`;
const waiting = (item: Subject & { readonly tasks: number }): string => `${subject(item)}的 ${item.tasks} 个任务`;

function need(needs: Amounts, tasks: number): string {
  return tasks === 1 ? `每个任务需要 ${amounts(needs)}` : `任务组的 ${tasks} 个任务各需要 ${amounts(needs)}`;
}

function hosts(item: Pick<FactOf<"savingUp">, "hosts" | "agents">): string {
  return `${item.hosts.join("、")} ${item.agents > item.hosts.length ? `等 ${item.agents} 个节点` : ""}上`;
}

function victims(item: Pick<FactOf<"preempting">, "victims">): string {
  return item.victims.map((group) => `${framework(group)}的 ${group.tasks} 个任务`).join("和");
}

function obstacle({ obstacle: code, canPreempt, leftMs = 0 }: FactOf<"notHeld">): string {
  const preemption = canPreempt
    ? "可抢占的任务也不够（只有可抢占角色的任务会让出资源，且该角色须保有自己的配额保证和公平份额）"
    : "且未启用抢占";
  return {
    quotaLimit: "该角色将超出配额上限",
    headroom: "这些资源需留作其他角色的配额保证",
    notItsTurn: "份额更低的角色或框架排在前面",
    tooManyHolds:
      "为其他任务保留而闲置的资源已经过多，或该角色已达到上限：一个角色最多在十分之一的节点上积攒资源（小集群中为 10 个节点）",
    rateLimit: "--preemption_rate_limit 推迟了下一次抢占",
    nothingToFree: `预计会结束的任务不够多，${preemption}`,
    backoff: `上次保留的资源未能用于启动任务，或任务在 5 分钟内失败，${span(leftMs)}后再次尝试`,
    savingDisabled: `--request_hold_timeout 禁用了资源积攒，${preemption}`,
    nextFreed: "运行中的任务结束后，常规分配会按公平顺序发出邀约",
  }[code];
}

export const fact = renderer<SharingFact, "kind">("kind", {
  shortage: ({ needs, tasks, free, largest }) => {
    const needed = needs ? `${need(needs, tasks)}，但` : "";
    return Object.values(free).every((amount) => amount === 0)
      ? `集群已满：${needed}可用节点上没有空闲的 ${Object.keys(free).map(resourceName).join("、")}`
      : `集群资源不足：${needed}可用节点上共空闲 ${amounts(free)}，单个节点最多空闲 ${amounts(largest)}`;
  },
  tooLarge: ({ needs, tasks, largest = {}, fitting = 0, excluded = 0 }) =>
    [
      `可用节点即使完全空闲也放不下：${need(needs, tasks)}`,
      ...(Object.keys(largest).length > 0 ? [`单个节点最多只有 ${amounts(largest)}`] : []),
      ...(fitting > 0 ? [`最多只能容纳 ${fitting} 个任务`] : []),
      ...(excluded > 0 ? [`另有 ${excluded} 个节点足够大，但未激活或不符合约束、能力要求`] : []),
    ].join("；"),
  holder: (item) =>
    [
      `${framework(item)}占用了 ${amounts(item.amounts)}`,
      ...(isEmpty(item.offered) ? [] : [`其中未使用的邀约占 ${amounts(item.offered)}`]),
      ...(item.isPreemptible ? ["该角色可被抢占"] : []),
      ...(item.isGuaranteed ? ["用量未超出其配额保证"] : []),
    ].join("，"),
  otherHolders: (item) => `另有 ${item.frameworks} 个框架占用了 ${amounts(item.amounts)}`,
  largestApps: ({ apps }) => `Marathon 中用量最大的是：${apps.map((app) => `${app.id}（${amounts(app.amounts)}）`).join("、")}`,
  reserved: (item) =>
    `预留给${item.role === hiddenRole ? "您无权查看的角色" : `角色 ${item.role} `}而未使用的资源：${amounts(item.amounts)}`,
  quota: ({ role, guarantees, limits, consumed, missing }) =>
    `角色 ${role} 的配额保证：${amounts(guarantees)}；上限：${amounts(limits)}；已用：${amounts(consumed)}${isEmpty(missing) ? "" : `。配额保证尚未满足，还差 ${amounts(missing)}`}`,
  idleGuarantee: (item) =>
    `角色 ${item.role} 未使用的配额保证使其他角色无法使用 ${amounts(item.amounts)}${item.isLent ? "，只有可抢占的角色可以借用" : ""}`,
  noFramework: ({ role }) => `没有框架订阅角色 ${role}`,
  noRequest: (item) => `${framework(item)}未通过 REQUEST 报告等待中的任务，因此主节点不会为它积攒资源`,
  savingUp: (item) =>
    `主节点正在 ${hosts(item)}为${waiting(item)}积攒资源（已有：${amounts(item.collected)}；共需：${amounts(item.amounts)}），最多再等待 ${span(item.leftMs)}`,
  preempting: (item) =>
    `主节点正在 ${hosts(item)}为${waiting(item)}抢占${victims(item)}，因为等待的角色未达到其${claims[item.entitlement]}`,
  preemptionDue: (item) =>
    `约 ${span(item.leftMs)}后，主节点将为${waiting(item)}抢占${victims(item)}，因为等待的角色未达到其${claims[item.entitlement]}`,
  heldOffered: (item) => `为${waiting(item)}保留的资源已作为邀约发出`,
  notHeld: (item) => `主节点没有为${waiting(item)}保留资源：${obstacle(item)}`,
  heldForOther: (item) =>
    `主节点在 ${item.agents} 个节点上为${waiting(item)}保留了 ${amounts(item.collected)}，以及这些节点随后释放的资源`,
  preempted: ({ taskId, host, agoMs, beneficiary, entitlement }) =>
    `${host} 上的任务 ${taskId} 于 ${span(agoMs)}前被抢占，资源让给了${subject(beneficiary)}，因为其角色未达到${claims[entitlement]}`,
});

export const remedy = renderer<SharingRemedy, "kind">("kind", {
  awaitHold: () => "请等待：主节点已在腾出资源",
  enablePreemption: ({ roles, teams }) =>
    teams
      ? `将团队 ${teams.join("、")} 设为可抢占，使其任务让出资源`
      : `将角色 ${roles.join("、")} 加入主节点的 --preemptible_roles，使其任务让出资源`,
  enableLending: ({ role, teams }) =>
    teams
      ? `将团队 ${teams.join("、")} 设为可抢占，使其可以借用未使用的配额保证`
      : `将角色 ${role} 加入主节点的 --preemptible_roles，使其可以借用未使用的配额保证`,
  raiseGuarantee: (item) => `调高角色 ${item.role} 的配额保证，使可抢占的任务让出资源，需增加：${amounts(item.amounts)}`,
  lowerGuarantees: (item) => `调低角色 ${item.role} 的配额保证，需减少：${amounts(item.amounts)}`,
  raiseLimit: (item) => `调高角色 ${item.role} 的配额上限，需增加：${amounts(item.amounts)}`,
  offerTimeout: (item) => `设置主节点的 --offer_timeout，使${framework(item)}无法长期持有不使用的邀约`,
  stopTasks: (item) =>
    `缩减${framework(item)}的任务${isEmpty(item.amounts) ? "" : `：最接近要求的节点还差 ${amounts(item.amounts)}`}`,
  addAgent: (item) =>
    item.tasks !== undefined
      ? `添加节点，以容纳任务组中其余 ${item.tasks} 个任务，每个任务需要 ${amounts(item.amounts)}`
      : `添加一个节点${isEmpty(item.amounts) ? "" : `，至少具备 ${amounts(item.amounts)}`}`,
});

export function preemption(item: PlannedPreemption): string {
  const owner = item.appId === undefined ? framework(item) : ` ${item.appId} `;
  return `为达到本角色的${claims[item.entitlement]}，将抢占${owner}的 ${item.tasks} 个任务（${amounts(item.amounts)}），例如在 ${item.hosts.join("、")} 上`;
}
