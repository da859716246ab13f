import { catalogue, plural } from "../../shared/language.ts";

export const diagnosisPanelMessages = catalogue({
  en: {
    why: "Diagnosis",
    outcome: "Outcome",
    whyCrashing: "Why its tasks keep crashing",
    canaryWaits: "Canary is waiting for promotion",
    whyMissing: (n: number) => `Why ${plural(n, "instance")} ${n === 1 ? "is" : "are"} not running`,
    noneLeft: (n: number, rule: string) =>
      `${plural(n, "agent")} offered resources. ${n === 1 ? "It does not have" : "None has"} ${{ InsufficientCpus: "enough CPUs left", InsufficientMemory: "enough memory left", InsufficientDisk: "enough disk left", InsufficientGpus: "enough GPUs left", InsufficientPorts: "the required ports", UnfulfilledConstraint: "the attributes that the constraints require", docker: "Docker", platform: "the current release and the platform of the image", network: "Docker on the cluster network" }[rule] ?? "the required resources"}.`,
    platformRule: "Image platform",
    networkRule: "Cluster network",
    agentCount: (n: number) => plural(n, "agent"),
    rules: {
      offered: "offered",
      UnfulfilledRole: "role and reservations",
      UnfulfilledConstraint: "constraints",
      NoCorrespondingReservationFound: "persistent volumes",
      AgentMaintenance: "no maintenance or full disk",
      InsufficientNetworkBandwidth: "network bandwidth",
      InsufficientPorts: "ports",
      DeclinedScarceResources: "not kept for GPU apps",
    },
    fields: { cpus: "CPU", mem: "memory", disk: "disk", gpus: "GPU", networkBandwidth: "Mbit/s" },
    suggestedChange: "Suggested change:",
    and: " and ",
    fitsOn: "fits on",
    fitsNow: " now.",
    listSeparator: "; ",
    previewChange: "Preview this change",
    launchNow: "Launch now",
    changeConstraint: (from: string | undefined, to: string | undefined) =>
      to === undefined
        ? `without the constraint ${from}`
        : from === undefined
          ? `constraint ${to}`
          : `constraint ${from} → ${to}`,
    changeInstances: (from: number, to: number) => `${to} instances instead of ${from}: there is no capacity for more.`,
    changeRole: (role: string) => `resources of role ${role}`,
    changeLabel: (label: string) => `label ${label}`,
  },
  zh: {
    why: "诊断",
    outcome: "运行结果",
    whyCrashing: "为什么任务反复崩溃",
    canaryWaits: "金丝雀实例正在等待确认继续更新",
    whyMissing: (n) => `为什么 ${n} 个实例没有运行`,
    noneLeft: (n, rule) =>
      `${n} 个代理节点提供了资源，但都没有${{ InsufficientCpus: "足够的 CPU", InsufficientMemory: "足够的内存", InsufficientDisk: "足够的磁盘", InsufficientGpus: "足够的 GPU", InsufficientPorts: "所需的端口", UnfulfilledConstraint: "约束所要求的属性", docker: "启用 Docker", platform: "当前版本和镜像所需的平台", network: "接入集群网络的 Docker" }[rule] ?? "所需的资源"}。`,
    platformRule: "镜像平台",
    networkRule: "集群网络",
    agentCount: (n) => `${n} 个节点`,
    rules: {
      offered: "提供资源",
      UnfulfilledRole: "角色与预留",
      UnfulfilledConstraint: "约束",
      NoCorrespondingReservationFound: "持久卷",
      AgentMaintenance: "不在维护中且磁盘未满",
      InsufficientNetworkBandwidth: "网络带宽",
      InsufficientPorts: "端口",
      DeclinedScarceResources: "非 GPU 应用专用节点",
    },
    fields: { cpus: "CPU", mem: "内存", disk: "磁盘", gpus: "GPU", networkBandwidth: "Mbit/s" },
    suggestedChange: "建议的更改：",
    and: "，并且 ",
    fitsOn: "即可调度到",
    fitsNow: "。",
    listSeparator: "；",
    previewChange: "预览此更改",
    launchNow: "立即启动",
    changeConstraint: (from, to) =>
      to === undefined ? `去掉约束 ${from}` : from === undefined ? `约束 ${to}` : `约束 ${from} → ${to}`,
    changeInstances: (from, to) => `将实例数从 ${from} 调整为 ${to}：集群容量不足以运行更多实例。`,
    changeRole: (role) => `使用角色 ${role} 的资源`,
    changeLabel: (label) => `标签 ${label}`,
  },
});
