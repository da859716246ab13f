import type { HistoryEntry, HistoryKind } from "@mesolite/api";
import { catalogue, numberText } from "../../shared/language.ts";

const stopReasons: Readonly<Record<string, string>> = {
  cancelled: "部署已取消",
  deadlineExceeded: "部署超过期限",
  rolledBack: "部署已回滚",
  stepFailed: "部署未能复制卷或隔离服务",
  taskFailed: "部署所需的任务失败",
  superseded: "部署被强制更改取代",
};

const taskOutcomes: Readonly<Record<string, string>> = {
  TASK_FAILED: "任务失败",
  TASK_FINISHED: "任务已退出",
  TASK_KILLED: "任务被终止",
  TASK_ERROR: "任务被拒绝",
  TASK_UNREACHABLE: "任务不可达",
};

function chineseText({ code, fields = [], from, to, count, host, state = "", reason = "", detail }: HistoryEntry): string {
  const scaling = `实例数从 ${from} 调整为 ${to}`;
  const andScaling = from === undefined ? "" : `，${scaling}`;
  const summaries: Readonly<Record<HistoryEntry["code"], string>> = {
    created: to === undefined ? "已创建" : `已创建，共 ${to} 个实例`,
    updated: `已更改 ${fields.join("、")}${andScaling}`,
    restarted: `已重启${andScaling}`,
    rolledBack: `${`已回滚 ${fields.join("、")}`.trimEnd()}${andScaling}`,
    deleted: "已删除",
    scaled: scaling,
    autoscaled: `自动伸缩，${scaling}`,
    deployed: "部署完成",
    deploymentStopped: stopReasons[reason] ?? "部署已停止",
    completed: "任务已完成",
    promoted: "金丝雀实例已推广",
    taskFailed: taskOutcomes[state] ?? "任务丢失",
    unhealthy: "任务变为不健康",
    healthy: "任务恢复健康",
    killed: count === undefined ? "任务已按请求终止" : `${count} 个任务已按请求终止`,
    preempted: "任务被抢占",
    moved: "实例已迁出",
  };
  return `${summaries[code]}${host === undefined ? "" : `（${host}）`}${detail === undefined ? "" : `：${detail}`}`;
}

export const historyMessages = catalogue({
  en: {
    source: "Source of the events",
    stored: "History",
    live: "Live events",
    retention: "Each application keeps its last 20 entries of each kind.",
    newestOnly: (count: number) => `Only the newest ${numberText(count)} entries are listed and searched.`,
    entryText: ({ message }: HistoryEntry) => message,
    noMatch: "No entry matches.",
    logOf: (task: string) => `Log of ${task}`,
    loadFailed: "The history could not be loaded.",
    author: (principal: string) => ` (by ${principal})`,
    kinds: {
      change: "Changes",
      scaling: "Scaling",
      deployment: "Deployments",
      failure: "Failures",
      health: "Health",
      placement: "Placement",
    } as Readonly<Record<HistoryKind, string>>,
  },
  zh: {
    source: "事件来源",
    stored: "历史记录",
    live: "实时事件",
    retention: "每个应用的每类记录保留最近 20 条。",
    newestOnly: (count: number) => `仅列出和搜索最新的 ${numberText(count)} 条记录。`,
    entryText: chineseText,
    noMatch: "没有匹配的记录。",
    logOf: (task: string) => `${task} 的日志`,
    loadFailed: "无法加载历史记录。",
    author: (principal: string) => `（操作者：${principal}）`,
    kinds: { change: "更改", scaling: "伸缩", deployment: "部署", failure: "失败", health: "健康检查", placement: "调度" },
  },
});
