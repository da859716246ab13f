import { catalogue, numberText } from "../../shared/language.ts";

/** Texts about addresses and traffic. */
export const serviceMessages = catalogue({
  en: {
    addresses: "Addresses",
    noAddress: "None. Add expose or clusterPort to the definition.",
    notLoaded: "The addresses could not be loaded.",
    addressKinds: { tcp: "TCP", dns: "inside the cluster" },
    unserved: "(no proxy serves it)",
    traffic: "Traffic",
    share: (percent: number) => `${numberText(percent)} %`,
    noTraffic: {
      starting: "none: starting",
      unhealthy: "none: unhealthy",
      notReady: "none: not ready",
      serving: "none: weight 0",
      draining: "none: draining",
      unreachable: "none: unreachable",
    },
    draining: "Draining",
    drainingNote: "The instance will be stopped when its open requests have finished.",
    evacuatingNote: "Its agent is being drained.",
  },
  zh: {
    addresses: "访问地址",
    noAddress: "暂无。请在定义中添加 expose 或 clusterPort。",
    notLoaded: "无法加载访问地址。",
    addressKinds: { tcp: "TCP", dns: "集群内部" },
    unserved: "（没有代理提供该地址）",
    traffic: "流量",
    share: (percent) => `${numberText(percent)}%`,
    noTraffic: {
      starting: "无：启动中",
      unhealthy: "无：不健康",
      notReady: "无：未就绪",
      serving: "无：权重为 0",
      draining: "无：排空中",
      unreachable: "无：失联",
    },
    draining: "排空中",
    drainingNote: "处理完现有请求后将停止。",
    evacuatingNote: "所在 agent 正在排空。",
  },
});
