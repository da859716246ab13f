import { catalogue, plural } from "../../shared/language.ts";

export const overviewMessages = catalogue({
  en: {
    by: "by",
    hoverHint: "hover over a task to highlight its application on all agents",
    hovered: (name: string, tasks: string, agents: string) => `${name}: ${tasks} on ${agents}`,
    topologyLabel: (agents: string, kind: string) =>
      `${agents}, with the ${kind} allocation of each. The Agents page shows the same data as a table.`,
    attention: "Needs attention",
    noProblems: "All agents are connected, and no application is waiting, unhealthy or crashing.",
    noticesFailed: "The request for the problems of applications failed, so this list may be incomplete.",
    crashing: "Crashing",
    waiting: "Waiting",
    canary: "Canary",
    slow: "Slow",
    crashingApp: (id: string, restarts: number) => `${id}: ${plural(restarts, "restart")}`,
    waitingApp: (id: string, instances: number, time: string) =>
      `${id}: ${plural(instances, "instance")} not started for ${time}`,
    matchesNoAgent: (id: string) => `${id} matches no agent`,
    failedJob: (id: string, time: string) => `The last run of job ${id} failed ${time} ago`,
    canaryWaits: (id: string) => `${id} is waiting for promotion`,
    slowDeployment: (id: string, time: string) => `${id} has been deploying for ${time}`,
    andMore: (n: string) => `and ${n} more`,
    noFramework: "No framework is registered.",
    unreachableFor: (name: string, time: string, tasks: number) =>
      `${name} for ${time}${tasks > 0 ? `, affecting ${plural(tasks, "task")}` : ""}`,
    replacementPaused: "Paused",
    removalsPaused: (missing: number, total: number) =>
      `${missing} of ${total} agents are missing, so no tasks are replaced. Check the network. If a machine is permanently lost, run "mesolite drain AGENT --gone".`,
    removalsResuming: "Missing agents have up to 90 s to reconnect before their tasks are replaced.",
    missingFor: (name: string, time: string, tasks: number) =>
      `${name} for ${time}${tasks > 0 ? `; ${plural(tasks, "task")} unconfirmed` : ""}`,
    disconnectedAgent: (name: string, tasks: number) =>
      `${name} is not connected${tasks > 0 ? `; its ${plural(tasks, "task")} ${tasks === 1 ? "keeps" : "keep"} running` : ""}`,
    unhealthyTasks: (name: string, tasks: number) =>
      `${name}: ${plural(tasks, "task")} ${tasks === 1 ? "fails its" : "fail their"} health check`,
    failingTasks: (name: string, tasks: number) => `${name} failed ${tasks} times in 10 min`,
    frameworkAway: (name: string) => `${name} has no connected scheduler; its tasks keep running`,
    heldLong: (name: string, cpus: string, time: string) => `${name} has held ${cpus} CPUs in offers for ${time}`,
    drainingAgent: (name: string, tasks: number) => `${name} is waiting for ${plural(tasks, "task")} to stop`,
    drainedAgent: (name: string) => `${name} is drained and accepts no tasks`,
  },
  zh: {
    by: "按",
    hoverHint: "将鼠标悬停在任务上，可在所有节点上高亮其所属应用",
    hovered: (name: string, tasks: string, agents: string) => `${name}：${tasks}，位于 ${agents}`,
    topologyLabel: (agents: string, kind: string) => `${agents}，按${kind}显示占用情况。“代理节点”页面以表格形式显示相同内容。`,
    attention: "需要关注",
    noProblems: "所有节点均已连接，没有等待中、不健康或反复崩溃的应用。",
    noticesFailed: "获取应用问题的请求失败，此列表可能不完整。",
    crashing: "反复崩溃",
    waiting: "等待中",
    canary: "金丝雀",
    slow: "部署缓慢",
    crashingApp: (id: string, restarts: number) => `${id}：已重启 ${restarts} 次`,
    waitingApp: (id: string, instances: number, time: string) => `${id}：${instances} 个实例已等待 ${time}`,
    matchesNoAgent: (id: string) => `${id} 没有匹配的代理节点`,
    failedJob: (id: string, time: string) => `作业 ${id} 的最近一次运行在 ${time}前失败`,
    canaryWaits: (id: string) => `${id} 正在等待确认继续更新`,
    slowDeployment: (id: string, time: string) => `${id} 已部署 ${time}，仍未完成`,
    andMore: (n: string) => `以及另外 ${n} 项`,
    noFramework: "没有已注册的框架。",
    unreachableFor: (name: string, time: string, tasks: number) =>
      `${name} 已失联 ${time}${tasks > 0 ? `，涉及 ${tasks} 个任务` : ""}`,
    replacementPaused: "已暂停",
    removalsPaused: (missing: number, total: number) =>
      `${total} 个节点中有 ${missing} 个无响应，任务不会被替换。请检查网络。如果机器已永久损坏，请运行“mesolite drain AGENT --gone”。`,
    removalsResuming: "无响应的节点最多还有 90 秒可以重新连接，之后其任务将被替换。",
    missingFor: (name: string, time: string, tasks: number) =>
      `${name} 已有 ${time}无响应${tasks > 0 ? `；${tasks} 个任务的状态未确认` : ""}`,
    disconnectedAgent: (name: string, tasks: number) => `${name} 未连接${tasks > 0 ? `；其 ${tasks} 个任务继续运行` : ""}`,
    unhealthyTasks: (name: string, tasks: number) => `${name}：${tasks} 个任务未通过健康检查`,
    failingTasks: (name: string, tasks: number) => `${name} 在 10 分钟内失败 ${tasks} 次`,
    frameworkAway: (name: string) => `${name} 没有调度器；其任务继续运行`,
    heldLong: (name: string, cpus: string, time: string) => `${name} 在邀约中占用 ${cpus} 个 CPU 已 ${time}`,
    drainingAgent: (name: string, tasks: number) => `${name} 正在等待 ${tasks} 个任务结束`,
    drainedAgent: (name: string) => `${name} 已排空，不再接受任务`,
  },
});
