import type { ConnectionStep } from "@mesolite/api";
import { renderer } from "../../shared/diagnosis/translate.ts";

const list = (items: readonly string[]): string => items.join("、");
const stateNames: Readonly<Record<string, string>> = {
  starting: "启动中",
  unhealthy: "不健康",
  notReady: "未就绪",
  serving: "正在服务",
  draining: "排空中",
  unreachable: "失联",
};
const statesText = (states: Readonly<Record<string, number>>): string =>
  list(Object.entries(states).map(([state, count]) => `${count} 个${stateNames[state] ?? state}`));

function instanceText({ service, host, failing, tested }: Extract<ConnectionStep, { failing: number }>): string {
  return failing === tested ? `${service} ` : `${host} 上的 ${service}（已测 ${tested} 个实例中的 ${failing} 个）`;
}

/** Each text includes its remedy. */
export const stepInChinese = renderer<ConnectionStep, "code">("code", {
  notReached: () => "其他步骤失败，因此未测试",
  notApplicable: () => "目标不是你有权查看的应用或 Pod",
  untested: ({ reason, subject, error }) =>
    ({
      forbidden: `从 ${subject} 发起测试需要 mesolite exec 的权限`,
      notRunning: `${subject} 没有可发起测试的运行中任务`,
      oldAgent: `${subject} 上的 agent 版本过旧，无法测试连接。请升级该机器`,
      agentFailed: `${subject} 上的测试失败：${error}。请重试，或检查该 agent`,
    })[reason],
  isAddress: ({ name }) => `${name} 是 IP 地址`,
  resolved: ({ name, addresses, service = name }) =>
    `${name} 解析为 ${list(addresses)}${service === name ? "" : `（${service}）`}`,
  named: ({ name, service }) => (name === service ? `${service} 存在` : `${name} 是 ${service} 的名称`),
  unknownName: ({ name, suggestions }) =>
    `无法解析 ${name}。${suggestions.length > 0 ? `是否想用 ${list(suggestions)}？` : "请检查拼写"}`,
  needsFullName: ({ name, source, dnsName }) => `${source} 无法解析短名称 ${name}。请连接 ${dnsName}`,
  resolverFailed: ({ name, from, server }) =>
    server === undefined
      ? `${name} 属于一个服务，但在 ${from} 上无法解析。请确认集群的 DNS 服务器以 root 运行且任务没有自己的 DNS 设置，然后重启任务`
      : `${from} 上的 DNS 服务器 ${server} 解析 ${name} 失败。请检查拼写、该服务器及其上游服务器`,
  sharedNetwork: ({ networks }) => `双方都在 ${list(networks)} 中`,
  notIsolated: ({ reason }) =>
    ({
      isolationOff: "双方没有共同的网络，但隔离已关闭",
      outside: "目标不在集群网络中，因此不受隔离",
      openPort: "双方没有共同的网络，但该端口对发起方开放",
    })[reason],
  noSharedNetwork: ({ source, service, sourceNetworks, networks }) =>
    `双方没有共同的网络：${source} ${sourceNetworks.length > 0 ? `在 ${list(sourceNetworks)} 中` : "未加入网络（加入网络需要使用镜像）"}，${service} 在 ${list(networks)} 中。请将 ${networks[0]} 加入 ${source} 的 networks`,
  withdrawnNetwork: ({ service, reason }) => `策略已不允许 ${service} 加入共同的网络。详情：${reason}`,
  notJoined: ({ service, networks }) => `${service} 有实例启动时未加入 ${list(networks)}。请等待部署完成，或重启它`,
  internal: ({ source, networks }) => `${source} 只在内部网络（${list(networks)}）中，只能访问其成员。请为它添加一个非内部网络`,
  unavailableTarget: ({ name, source }) =>
    `${name} 无法连接，也不是 ${source} 所在网络中的应用或 Pod。请检查目标；如果它属于其他团队，双方须经管理员允许加入同一网络`,
  portNotForwarded: ({ service, port, ports }) =>
    `${service} 不在集群网络中，其名称${ports.length > 0 ? `只通向端口 ${list(ports)}` : "不通向任何端口"}。请为端口 ${port} 声明 clusterPort 和主机端口，或写入 Compose 文件的 expose`,
  filtered: ({ host, reason }) => `${host} 上的包过滤器拒绝了连接。请稍后重试，或检查该机器的 DNS 服务器。详情：${reason}`,
  dropped: ({ address, from, to }) =>
    `网络允许该连接，但无法到达 ${address}。请检查 ${list([...new Set([from, to])])} 上的防火墙和 DNS 服务器，并确认目标没有过载`,
  sameMachine: ({ from }) => `双方都运行在 ${from} 上`,
  linkUp: ({ from, hosts }) => `${from} 可以访问 ${list(hosts)}`,
  linkDown: ({ from, to, port }) =>
    `${from} 无法通过集群网络访问 ${to}。请在两台机器之间双向开放 UDP 端口 ${port ?? ""}，并确认 ${to} 正在运行`,
  noResponse: ({ address, from }) => `从 ${from} 访问 ${address} 没有响应。请确认目标正在运行，并检查路由和防火墙`,
  serving: ({ service, states }) => `${service} 的实例：${statesText(states)}`,
  notServing: ({ service, states }) => `${service} 没有正在服务的实例：${statesText(states)}。原因见其页面`,
  notRunning: ({ service, isScaledToZero }) =>
    isScaledToZero ? `${service} 的实例数为 0。请扩容` : `${service} 没有运行中的实例。原因见其页面`,
  listening: ({ service, port, tested }) => `${service} 正在监听 ${port}（已测 ${tested} 个实例）`,
  notListening: (step) =>
    `${instanceText(step)}${step.ports.length > 0 ? `监听的是 ${list(step.ports)}，而不是` : "没有监听"} ${step.port}。请检查端口和它的日志`,
  wrongInterface: (step) => `${instanceText(step)}的端口 ${step.port} 只监听 ${step.address}。请改为监听 0.0.0.0`,
  accepted: ({ address }) => `${address} 接受连接`,
  refused: ({ address }) => `${address} 拒绝连接。请检查端口，并确认服务器正在运行`,
  ownLoopback: ({ address, source }) => `${address} 是 ${source} 的本地地址，没有程序在此监听。访问其他服务请使用其名称`,
  noReply: ({ address }) => `${address} 既未响应也未拒绝空数据报，这对 UDP 是正常的`,
});
