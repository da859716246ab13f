/** The Chinese texts of the problems of published ports. */
const closedPortReasons = {
  inUse: "另一个程序正在使用它：请选择其他端口，或停止该程序。代理会持续重试",
  notPermitted: "代理无权打开 1024 以下的端口：请选择更高的端口，或以 root 运行代理",
  noSuchAddress: "代理未监听该地址：请使用某台机器的地址，或去掉地址",
  limit: "代理已达到端口数或打开文件数的上限：请缩小端口范围",
  firewall: "机器的防火墙拦截了它：请在该机器上放行，例如使用“sudo ufw allow”",
  failed: "代理无法监听它：请查看代理的日志",
  pending: "代理尚未确认",
} as const;

interface ClosedPort {
  readonly listen: string;
  readonly hosts: readonly string[];
  readonly reason: keyof typeof closedPortReasons;
}

export const portProblems = {
  portNotOpen: ({ listen, hosts, reason }: ClosedPort): string =>
    `端口 ${listen} 在 ${hosts.join("、")} 上未开放，因为${closedPortReasons[reason]}`,
};
