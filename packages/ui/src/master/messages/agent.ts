import { catalogue, plural } from "../../shared/language.ts";

export const agentMessages = catalogue({
  en: {
    searchAgents: "Search host, ID, attribute",
    noAgents: "No agent has registered yet.",
    notReregistered: "This agent has not reregistered since the master was elected, so its tasks are unknown.",
    noSuchAgent: "No agent with this ID is registered. It is unreachable or was removed.",
    drain: "Drain",
    deactivate: "Deactivate",
    reactivate: "Reactivate",
    drainTitle: (name: string) => `Drain ${name}`,
    drainWhat: (tasks: number) =>
      tasks === 0
        ? "No tasks are running on this agent. It accepts no new tasks until you reactivate it."
        : `${tasks === 1 ? "Its task is" : `All ${tasks} tasks are`} stopped before any replacement starts, so requests can fail. The agent accepts no new tasks until you reactivate it. A drain in progress cannot be cancelled.`,
    evacuateWhat: (tasks: number) =>
      `Marathon has ${plural(tasks, "task")} on this agent, and starts replacements first. Its plan shows what happens to each app and volume. Nothing changes until you confirm that plan.`,
    continueInMarathon: "Show the plan",
    skipEvacuation: "Stop all tasks now, without waiting for replacements",
    grace: "Maximum grace period in seconds",
    graceDefault: "each task's own setting",
    deactivateTitle: (name: string) => `Deactivate ${name}`,
    deactivateWhat: (tasks: number) =>
      `The agent accepts no new tasks until you reactivate it. ${tasks === 0 ? "No tasks are running on it." : `Its ${plural(tasks, "task")} ${tasks === 1 ? "keeps" : "keep"} running.`}`,
    reactivateTitle: (name: string) => `Reactivate ${name}`,
    reactivateWhat:
      "Its resources are offered again, and tasks may start on it immediately. If Marathon is still moving instances off the agent, it stops doing so.",
    revocableCpus: "Revocable CPUs",
    revocableUse: (used: string, total: string) => `${used} allocated, ${total} estimated`,
    usage: "Resource usage",
    usageOf: (kind: string) => `${kind}, last 2 minutes`,
    noUsage: "There are no running containers to measure.",
    usageFailed: "The agent's resource usage could not be loaded",
    nothingReserved: "Nothing is reserved on this agent.",
    resource: "Resource",
    amount: "Amount",
    volume: "Persistent volume",
    inUse: "In use",
    byTask: "by a task",
    noAttributes: "none",
    registered: "Registered",
  },
  zh: {
    searchAgents: "搜索主机、ID、属性",
    noAgents: "还没有代理节点注册。",
    notReregistered: "主节点当选后此节点尚未重新注册，因此其任务未知。",
    noSuchAgent: "没有以此 ID 注册的代理节点，该节点已失联或被移除。",
    drain: "排空",
    deactivate: "停用",
    reactivate: "重新启用",
    drainTitle: (name: string) => `排空 ${name}`,
    drainWhat: (tasks: number) =>
      tasks === 0
        ? "该节点上没有运行中的任务。重新启用之前，该节点不接受新任务。"
        : `该节点上的 ${tasks} 个任务将在替代实例启动之前被停止，请求可能因此失败。重新启用之前，该节点不接受新任务。排空开始后无法取消。`,
    evacuateWhat: (tasks: number) =>
      `Marathon 在该节点上有 ${tasks} 个任务，会先启动替代实例。计划会列出每个应用和卷的处理方式。确认该计划之前不会有任何改动。`,
    continueInMarathon: "查看计划",
    skipEvacuation: "立即停止所有任务，不等待替代实例",
    grace: "最长宽限期（秒）",
    graceDefault: "按各任务的设置",
    deactivateTitle: (name: string) => `停用 ${name}`,
    deactivateWhat: (tasks: number) =>
      `重新启用之前，该节点不接受新任务。${tasks === 0 ? "该节点上没有运行中的任务。" : `现有的 ${tasks} 个任务继续运行。`}`,
    reactivateTitle: (name: string) => `重新启用 ${name}`,
    reactivateWhat:
      "该节点的资源将重新参与分配，任务可能会立即在该节点上启动。如果 Marathon 仍在迁出该节点上的实例，迁移将会停止。",
    revocableCpus: "可回收 CPU",
    revocableUse: (used: string, total: string) => `已分配 ${used}，估算总量 ${total}`,
    usage: "资源用量",
    usageOf: (kind: string) => `${kind}，最近 2 分钟`,
    noUsage: "没有运行中的容器，暂无用量数据。",
    usageFailed: "无法加载代理节点的资源用量",
    nothingReserved: "此节点上没有预留资源。",
    resource: "资源",
    amount: "数量",
    volume: "持久卷",
    inUse: "使用中",
    byTask: "由任务使用",
    noAttributes: "无",
    registered: "注册于",
  },
});
