import type { AutoscaleDecision } from "@mesolite/api";
import { catalogue, plural } from "../../shared/language.ts";

type Counts = Pick<AutoscaleDecision, "from" | "to">;

export const autoscaleMessages = catalogue({
  en: {
    title: "Autoscaling",
    limits: (min: number, max: number) => `${min} to ${plural(max, "instance")}`,
    lastDecision: "Last decision",
    lastChange: "Last change",
    suspended: "Paused while the app is scaled to 0 instances.",
    pending: "Waiting for the next decision.",
    outcomes: {
      scaledUp: ({ from, to }: Counts) => `Scaled up from ${from} to ${plural(to, "instance")}.`,
      scaledDown: ({ from, to }: Counts) => `Scaled down from ${from} to ${plural(to, "instance")}.`,
      onTarget: ({ to }: Counts) => `Keeping ${plural(to, "instance")}, which matches the load.`,
      atMaximum: ({ to }: Counts) => `The load requires more than the maximum of ${plural(to, "instance")}.`,
      atMinimum: ({ to }: Counts) => `Keeping the minimum of ${plural(to, "instance")}.`,
      scaleDownDelayed: ({ to }: Counts) => `Keeping ${plural(to, "instance")} until the scale-down delay has passed.`,
      missingMetrics: ({ to }: Counts) => `Keeping ${plural(to, "instance")}, because measurements are missing.`,
    },
    remaining: (span: string) => `Remaining: ${span}.`,
    metrics: { cpuPercent: "CPU", memPercent: "Memory", requestsPerSecond: "Requests" },
    measured: (average: string, target: string) => `${average} per instance, target ${target}`,
    unknown: (target: string) => `not measured, target ${target}`,
    missingInstances: (n: number) => `No recent measurement of ${plural(n, "instance")}.`,
    missingProxies: (n: number) => `No recent report from ${n} ${n === 1 ? "proxy" : "proxies"}.`,
    noProxy: "No proxy serves the app.",
    manualScaling: (min: number, max: number) =>
      `The autoscaler continues from the new number, which must be between ${min} and ${max}. 0 suspends the app.`,
  },
  zh: {
    title: "自动扩缩容",
    limits: (min, max) => `${min} 到 ${max} 个实例`,
    lastDecision: "最近一次决策",
    lastChange: "最近一次变更",
    suspended: "应用的实例数为 0，自动扩缩容已暂停。",
    pending: "正在等待下一次决策。",
    outcomes: {
      scaledUp: ({ from, to }) => `已从 ${from} 个实例扩容到 ${to} 个。`,
      scaledDown: ({ from, to }) => `已从 ${from} 个实例缩容到 ${to} 个。`,
      onTarget: ({ to }) => `保持 ${to} 个实例，与当前负载相符。`,
      atMaximum: ({ to }) => `负载所需的实例数超过了上限 ${to} 个。`,
      atMinimum: ({ to }) => `保持下限 ${to} 个实例。`,
      scaleDownDelayed: ({ to }) => `缩容延迟结束前保持 ${to} 个实例。`,
      missingMetrics: ({ to }) => `缺少测量数据，保持 ${to} 个实例。`,
    },
    remaining: (span) => `剩余时间：${span}。`,
    metrics: { cpuPercent: "CPU", memPercent: "内存", requestsPerSecond: "请求" },
    measured: (average, target) => `每个实例 ${average}，目标 ${target}`,
    unknown: (target) => `无测量数据，目标 ${target}`,
    missingInstances: (n) => `${n} 个实例没有最新的测量数据。`,
    missingProxies: (n) => `${n} 个代理服务器没有最新的报告。`,
    noProxy: "没有代理服务器为此应用提供服务。",
    manualScaling: (min, max) => `自动扩缩容将从新的实例数继续，该值必须在 ${min} 到 ${max} 之间。设为 0 将暂停应用。`,
  },
});
