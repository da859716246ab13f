import { catalogue, plural } from "../language.ts";

/** Texts of the charts of the last 24 hours. */
export const historyMessages = catalogue({
  en: {
    cpus: "CPU cores",
    memMiB: "Memory",
    used: "Used",
    allocated: "Allocated",
    notMeasured: "not measured",
    title: "Last 24 hours",
    average: (from: string, to: string) => `average ${from}–${to}`,
    about: "A task counts only for the part of an interval in which it ran. Used memory does not include the page cache.",
    empty: "No usage was recorded in the last 24 hours. Agents take a sample every minute while a task runs.",
    notLoaded: "The usage history could not be loaded",
    unavailable: (count: number) => `The charts lack the usage on ${plural(count, "agent")} that did not respond.`,
    summary: (resource: string, peak: string) => `${resource} in the last 24 hours. Highest usage: ${peak}`,
  },
  zh: {
    cpus: "CPU 核数",
    memMiB: "内存",
    used: "实际用量",
    allocated: "已分配",
    notMeasured: "未测量",
    title: "最近 24 小时",
    average: (from, to) => `${from}–${to} 平均值`,
    about: "任务只计入其在区间内实际运行的时间。实际使用的内存不含页缓存。",
    empty: "最近 24 小时没有用量记录。任务运行期间，代理节点每分钟采样一次。",
    notLoaded: "无法加载用量历史",
    unavailable: (count) => `有 ${count} 个代理节点未响应，图表不含这些节点上的用量。`,
    summary: (resource, peak) => `最近 24 小时的${resource}。最高用量：${peak}`,
  },
});
