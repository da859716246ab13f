import { catalogue } from "../../shared/language.ts";

export const networkMessages = catalogue({
  en: {
    network: "Network",
    networks: "Networks and names",
    fromLaptop: "From your computer",
    target: "Connect to",
    example: "Target, such as db:5432",
    test: "Test connection",
    works: (to: string) => `The connection to ${to} works.`,
    fails: (to: string, step: string) => `The connection to ${to} fails at the ${step.toLowerCase()} step.`,
    unconfirmed: (to: string) => `The connection to ${to} could not be confirmed.`,
    steps: { name: "Name", network: "Network", link: "Link", health: "Health", listener: "Listener" },
    statuses: { ok: "OK", warning: "Warning", failed: "Failed", unknown: "Unknown", skipped: "Skipped" },
  },
  zh: {
    network: "网络",
    networks: "网络与名称",
    fromLaptop: "从本机访问",
    target: "连接目标",
    example: "目标，例如 db:5432",
    test: "测试连接",
    works: (to) => `到 ${to} 的连接正常。`,
    fails: (to, step) => `到 ${to} 的连接在“${step}”这一步失败。`,
    unconfirmed: (to) => `无法确认到 ${to} 的连接。`,
    steps: { name: "名称", network: "网络", link: "链路", health: "健康", listener: "监听" },
    statuses: { ok: "正常", warning: "警告", failed: "失败", unknown: "未知", skipped: "跳过" },
  },
});
