/** The Chinese catalogue of Marathon's diagnoses, advice and warnings. Output of a task, a check, an agent or Docker is quoted unchanged. */
import type {
  AgentStatus,
  Cause,
  FitChange,
  LabelIssue,
  MasterProblem,
  Mismatch,
  PlanWarning,
  ServiceProblem,
  TaskFailureKind,
} from "@mesolite/api";
import { agentOffers, amounts, quantity, resourceName, since } from "../../shared/diagnosis/offers-zh.ts";
import { renderer } from "../../shared/diagnosis/translate.ts";
import { mib, span } from "../../shared/format.ts";
import { moveReasonsZh, moveStatusesZh } from "../rebalance/zh.ts";
import { portProblems } from "./zh-ports.ts";

type CauseOf<Kind> = Extract<Cause, { kind: Kind }>;

function quoted(label: string, output = ""): string {
  return output === "" ? "" : `。${label}：“${output}”`;
}

function shortage(name: string): (item: { readonly wanted: number; readonly available: number }) => string {
  const subject = resourceName(name).replace(/\w$/, "$& ");
  return ({ wanted, available }) => `${subject}不足（需要 ${quantity(name, wanted)}，可用 ${quantity(name, available)}）`;
}

function reservations(roles: readonly string[]): string {
  return roles.map((role) => (role === "*" ? "未预留" : `预留给角色 ${role} `)).join("或");
}

export const mismatch = renderer<Mismatch, "reason">("reason", {
  UnfulfilledRole: (item) =>
    "held" in item
      ? `邀约中只有${reservations(item.held)}的资源，而应用只接受${reservations(item.accepted)}的资源`
      : `邀约属于角色 ${item.offered}，而应用的角色是 ${item.wanted}`,
  UnfulfilledConstraint: ({ constraint, found, failedPart, needsDocker, needsNetwork, needsPlatform }) =>
    failedPart
      ? `该节点的 ${failedPart === "gpus" ? "GPU 驱动" : "Docker 引擎"}出现故障`
      : needsPlatform
        ? found === undefined
          ? "该节点无法加载集群中的镜像或项目文件：节点或主节点版本过旧，或未设置 --marathon"
          : `镜像的平台是 ${needsPlatform.join("、")}，而该节点是 ${found}`
        : needsNetwork
          ? "该节点未接入集群网络"
          : needsDocker
            ? "该节点启动时未启用 Docker，无法运行镜像"
            : `不满足约束 ${constraint.join(" ")}（该节点的 ${constraint[0]} ${found === undefined ? "未设置" : `为 ${found}`}）`,
  NoCorrespondingReservationFound: () => "等待中的实例的持久卷都在其他节点上",
  AgentMaintenance: (item) => ("isDiskFull" in item ? "该节点的磁盘已满" : "该节点正在维护或即将维护"),
  InsufficientCpus: shortage("cpus"),
  InsufficientMemory: shortage("mem"),
  InsufficientDisk: shortage("disk"),
  InsufficientGpus: shortage("gpus"),
  InsufficientNetworkBandwidth: shortage("network_bandwidth"),
  InsufficientPorts: (item) =>
    item.areKept
      ? "剩余的主机端口留给其他团队"
      : item.missing.length > 0
        ? `端口 ${item.missing.join("、")} 已被占用，或不在该节点的端口范围内`
        : shortage("ports")(item),
  DeclinedScarceResources: () => "该节点只留给申请了 GPU 的应用",
});

function mismatches(all: readonly Mismatch[] = []): string {
  return all.map((item) => mismatch(item) ?? item.reason).join("；");
}

function scalarChange({ resource, by, wanted, total = wanted }: Extract<FitChange, { kind: "scalar" }>): string {
  const field = resource === "network_bandwidth" ? "networkBandwidth" : resource;
  const rest = Math.round((wanted - by) * 1000) / 1000;
  const lower = `将 ${field} 从 ${wanted} 调低到 ${rest}`;
  const free = `在该节点上释放资源：${amounts({ [resource]: by })}`;
  if (total >= wanted) return rest > 0 ? `${lower}，或${free}` : free;
  if (rest > 0) return lower;
  return total === 0
    ? `改用其他节点：该节点没有 ${resource} 资源`
    : `将 ${field} 调低到不超过 ${total}，并在该节点上释放相应的资源`;
}

export const fitChange = renderer<FitChange, "kind">("kind", {
  role: ({ to }) => `将角色改为 ${to}`,
  acceptRoles: ({ add }) => `在 acceptedResourceRoles 中加入 ${add.map((role) => `"${role}"`).join("、")}`,
  scalar: scalarChange,
  ports: ({ missing, more }) =>
    [
      ...(missing.length > 0 ? [`改用动态端口，或确保端口 ${missing.join("、")} 空闲且包含在某个节点的 --resources 中`] : []),
      ...(more > 0 ? [`在该节点上再释放 ${more} 个端口`] : []),
    ].join("，并"),
  constraint: ({ drop, instead }) => {
    if (drop === undefined) return `添加约束 ${instead?.join(" ")}`;
    return instead === undefined ? `删除约束 ${drop.join(" ")}` : `将约束 ${drop.join(" ")} 改为 ${instead.join(" ")}`;
  },
  maintenance: ({ endMs }) =>
    endMs === undefined ? "结束该节点的维护" : `等待维护于 ${new Date(endMs).toLocaleString("zh")} 结束`,
  upgradeAgent: ({ failedPart, needsNetwork, needsPlatform }) =>
    failedPart
      ? "修复该故障；错误信息见 mesolite cluster status 和节点日志"
      : needsPlatform !== undefined
        ? `使用运行当前版本的 ${needsPlatform} 机器，或推送适用于该节点平台的镜像`
        : needsNetwork
          ? "使用 mesolite join 加入该机器；如果它已是成员，请查看 mesolite cluster status"
          : "安装 Docker 后重新运行 mesolite init、join 或 up，或使用 --containerizers=mesos,docker 启动节点",
  freeDisk: () => "清理该节点工作目录所在的磁盘",
  label: ({ name, value }) => `将标签 ${name} 设为 ${value}`,
});

const agentStates: Readonly<Record<Exclude<AgentStatus["kind"], "registered">, string>> = {
  unreachable: "已失联",
  recovered: "在主节点切换后尚未重新注册",
  gone: "已被标记为永久下线",
};

function waitsForData({ instances, host, why, leftMs, agentStatus, ...rest }: CauseOf<"waitsForData">): string {
  const data = rest.volume === undefined ? `${instances} 个实例的数据` : `卷 ${rest.volume} 的数据`;
  if (rest.diskProblem !== undefined) return `节点 ${host} 无法使用 ${data}所在的磁盘：${rest.diskProblem}`;
  const lost = rest.isAgentGone ? `${data}位于已离开集群的节点 ${host}` : `节点 ${host} 上已没有 ${data}`;
  if (why === "missing") return `${lost}。请从备份恢复；如需用空卷启动，请删除丢失的卷`;
  const own = {
    unreachable: "已失联",
    notOffered: "的邀约中还没有出现这些卷",
    doesNotFit: `无法运行此任务：${mismatches(rest.mismatches)}`,
  }[why];
  const state =
    agentStatus?.kind === "registered"
      ? `${own}：${agentOffers(agentStatus.offers) ?? agentStatus.offers.text}`
      : ((agentStatus && agentStates[agentStatus.kind]) ?? own);
  const replacement = leftMs === undefined ? "" : `。${span(leftMs)}后将启动不带这些数据的替代实例`;
  return `${data}位于节点 ${host}，而该节点${state}${replacement}`;
}

function stopping({ instances, host, agentStatus }: CauseOf<"ending">): string {
  const text = `${instances} 个实例仍在停止中，${instances > 1 ? "其中一个" : ""}位于节点 ${host}`;
  if (agentStatus === undefined) return text;
  if (agentStatus.kind !== "registered") return `${text}，该节点${agentStates[agentStatus.kind]}`;
  const { reason } = agentStatus.offers;
  return reason.kind === "agentInactive" && reason.why === "notConnected" ? `${text}，该节点未连接到主节点` : text;
}

function waitsForDeployment({ step, totalSteps, blockers, hasHiddenBlockers }: CauseOf<"waitsForDeployment">): string {
  const named = blockers.map(({ appId, isDependency, wanted, running, good, notReady }) => {
    const health = `${good < running ? `，${good} 个健康` : ""}${notReady > 0 ? `，${notReady} 个尚未就绪` : ""}`;
    return `${isDependency ? "依赖项" : "应用"} ${appId}（${running}/${wanted} 运行中${health}）`;
  });
  if (hasHiddenBlockers) named.push("您无权查看的应用");
  return `部署进行到第 ${step} 步（共 ${totalSteps} 步）${named.length > 0 ? `，正在等待${named.join("、")}` : ""}`;
}

function tooLarge({ nearest, needs = {} }: CauseOf<"noOffers" | "offersDoNotFit">): string | undefined {
  if (!nearest) return undefined;
  const short = Object.entries(needs).filter(([name, amount]) => amount > (nearest.total[name] ?? 0));
  const total = Object.fromEntries(short.map(([name]) => [name, nearest.total[name] ?? 0]));
  return `没有足够大的节点：每个任务需要 ${amounts(Object.fromEntries(short))}，而最接近的节点 ${nearest.hostname} 总共只有 ${amounts(total)}`;
}

function skipped(agoMs: number, reason: string): string {
  return `原定于 ${span(agoMs)}前的运行已被跳过：${reason}`;
}

function schedule({ scheduleId, cron, timezone }: CauseOf<"disabled" | "over" | "notDue">): string {
  return `定时计划 ${scheduleId}（${cron}，${timezone}）`;
}

export const cause = renderer<Cause, "kind">("kind", {
  nothingToLaunch: () => "没有实例在等待资源邀约",
  notConnected: () => "Marathon 未连接到 Mesos 主节点",
  backingOff: ({ failures, leftMs, delayMs }) =>
    `任务${failures > 1 ? `已连续退出 ${failures} 次` : "已退出"}，将在 ${span(leftMs)}后再次启动（当前退避时间为 ${span(delayMs)}）`,
  waitsForContent: () => "正在从备份仓库恢复其镜像或项目文件",
  noLaunchTokens: () => "Marathon 已达到启动速率上限，正在等待已启动的任务进入运行状态",
  waitsForSecrets: ({ missing, closed, deleted }) =>
    [
      ...(missing.length > 0 ? [`密钥 ${missing.join("、")} 尚未设置`] : []),
      ...(deleted ? [`可在“密钥”页面的“历史值”中恢复已删除的 ${deleted.join("、")}`] : []),
      ...(closed.length > 0
        ? [`Marathon 无法解密密钥 ${closed.join("、")}：请用原来的 --secret_key_file 重启 Marathon，或重新设置其值`]
        : []),
    ].join("；"),
  atOverCapacity: ({ launched, most }) =>
    `已启动 ${launched} 个实例，而升级策略最多允许 ${most} 个，需等有实例停止后才能继续启动`,
  waitsForDeployment,
  waitsForPromotion: ({ promotesItself }) =>
    `金丝雀实例已在运行。${promotesItself ? "暂停结束或" : ""}您确认继续更新后，才会替换其余实例`,
  evacuating: ({ instances, host, method, status }) => {
    const progress = {
      moving: method === "persistentVolume" ? "正在等待卷迁移完成" : "正在等待替代实例启动并通过检查",
      waitsForCapacity: "其他节点都无法容纳替代实例，而 minimumHealthCapacity 不允许直接停止",
      waitsForHealth: "按照 minimumHealthCapacity 的要求，正在等待其他节点上的实例恢复健康",
      waitsForDeployment: "正在等待部署完成；已暂停的部署需要确认继续或回滚",
      waitsForJob: "正在等待作业运行结束",
      waitsForOthers: "将在该节点的其他实例之后停止",
      stopping: "正在停止",
      kept: "将持续运行，直到主节点排空该节点",
    }[status];
    return `${instances} 个实例运行在正在排空的节点 ${host} 上：${progress}`;
  },
  waitsForHostData: ({ paths, hosts, why }) =>
    why === "missing"
      ? `${hosts[0]} 不是原来存放数据的机器，其上的 ${paths[0]} 为空。请在“卷”页面恢复备份、将完整目录移到该处，或删除该记录以便不带数据启动`
      : `正在等待 ${hosts.join("、")}，应用的数据在该机器的 ${paths.join("、") || "Docker 卷"} 中。该机器${{ drained: "已被排空", notOffered: "未提供资源", doesNotFit: "无法再运行一个实例" }[why]}。如需放弃这些数据并在其他机器上启动，请添加约束 ["hostname", "UNLIKE", "${hosts[0]}"]，或使用 --leave-data 排空该机器`,
  rebalancing: ({ from, to, status, reason, message }) =>
    `重新均衡，将一个实例从 ${from} 迁移到 ${to}：${moveStatusesZh[status]}${reason ? `，${moveReasonsZh[reason].slice(0, -1)}` : ""}${quoted("任务消息", message)}`,
  agentsEvacuated: ({ agentIds }) =>
    `Marathon 不会在正在排空的节点上启动任务：${agentIds.join("、")}。可用 mesolite undrain AGENT 取消排空`,
  complete: ({ instances, skipped, atMs }) =>
    skipped
      ? {
          notRun: "此前各次运行的更改仍然保留：回滚和扩缩容既不撤销也不启动迁移任务。重启可运行此版本",
          optional: "已失败，但没有应用必须依赖它",
        }[skipped]
      : `${instances} 个实例已于 ${since(atMs)}前完成`,
  noRetryLeft: ({ retries }) => `${retries > 0 ? `${retries} 次重试均已失败` : "失败的任务不会重试"}。再次应用定义可重新尝试`,
  migrating: ({ waitsFor, dependency }) =>
    ({
      exit: "迁移任务尚未退出",
      backup: "迁移任务正在等待数据备份完成",
      previousRun: "迁移任务正在等待上一次运行停止",
      dependency: `迁移任务正在等待 ${dependency} 运行且健康`,
    })[waitsFor],
  outdated: ({ instances }) =>
    `由于部署被取消，有 ${instances} 个实例运行的不是当前版本。重启可部署当前定义，回滚可恢复上一个版本`,
  tasksFail: ({ runId, atMs, host, state, message }) => {
    const when = `于 ${since(atMs)}前${host ? `在节点 ${host} 上` : ""}`;
    const what = runId === undefined ? `最近一个任务${when}终止，状态为 ${state}` : `最近一次运行（${runId}）${when}失败`;
    // Mesos appends pages of kernel statistics after an empty line.
    return `${what}${quoted("任务消息", message.split("\n\n", 1)[0])}`;
  },
  unhealthy: ({ instances, failure }) => `${instances} 个运行中的实例未通过健康检查${quoted("检查结果", failure)}`,
  healthUnknown: ({ instances, failure, graceLeftMs, delaySeconds }) =>
    failure === undefined || graceLeftMs === undefined
      ? `${instances} 个运行中的实例还没有健康检查结果${delaySeconds ? `；首次检查在启动 ${delaySeconds} 秒后进行（delaySeconds）` : ""}`
      : `${instances} 个运行中的实例尚未通过健康检查，${span(graceLeftMs)}后宽限期结束，届时开始计入失败${quoted("检查结果", failure)}`,
  dataOutsideVolumes: ({ path }) =>
    `数据正在 ${path} 中累积，但该目录不在卷中，因此没有备份，下次发布或迁移后的容器也不会包含它。如需保留，请先用“mesolite cp”复制出来，再在该处挂载卷；如可丢弃，请将该目录列入“tmpfs”`,
  dataOfEndedTask: ({ path, command, host, keptMs, waitMs }) =>
    waitMs === undefined
      ? `先前容器在 ${path} 中的数据还会在 ${host} 上保留 ${span(keptMs)}。可运行“${command}”取回`
      : `正在等待 ${host}，其数据位于该机器的 ${path}。${span(waitMs)}后将在其他机器上启动，且不带这些数据。“mesolite drain ${host}”可结束等待`,
  heldBack: ({ instances, host, message }) => `${instances} 个任务已达到资源限制${quoted(`节点 ${host} 报告`, message)}`,
  beforeKill: ({ instances, host }) =>
    `${instances} 个实例正在执行停止前命令（beforeKill），${instances > 1 ? "其中一个" : ""}位于节点 ${host}`,
  draining: ({ instances, watchers }) =>
    `${instances} 个实例正在排空连接：Marathon 等待来自${watchers.map(({ kind, host }) => `${kind === "dns" ? " DNS 服务器" : "代理"} ${host}`).join("、")} 的流量结束，最多等待 drainSeconds`,
  ending: stopping,
  notReady: ({ instances, failure }) => `${instances} 个运行中的实例尚未通过就绪检查${quoted("检查结果", failure)}`,
  notSteady: ({ instances, leftMs }) => `${instances} 个新实例需再稳定运行 ${span(leftMs)}，部署才会继续`,
  starting: ({ instances, sinceMs, leftMs, progress }) =>
    progress
      ? `正在下载 ${progress}`
      : `${instances} 个实例已启动 ${since(sinceMs)}但尚未运行：可能正在拉取镜像和文件，或节点响应较慢。${span(leftMs)}后仍未运行的实例将被重新启动`,
  unconfirmed: ({ instances, host, sinceMs, removalPause: pause, awaitsAdoption }) => {
    if (awaitsAdoption)
      return `${instances} 个实例的状态未确认：节点 ${host} 正在等待接管，请在该机器上运行“sudo mesolite join TOKEN --adopt”。如果该机器已永久损坏，请运行“mesolite drain ${host} --gone”`;
    const paused = pause?.isEnding
      ? "网络分区恢复后，主节点最多等待 90 秒才会将节点标记为失联"
      : pause && `${pause.total} 个节点中有 ${pause.missing} 个无响应，替换已暂停（--agent_removal_pause_threshold），请检查网络`;
    return `${instances} 个实例的状态未确认：节点 ${host} 已有 ${since(sinceMs)}无响应。${paused ?? "若节点仍无响应，主节点会将其标记为失联"}。如果该机器已永久损坏，请运行“mesolite drain ${host} --gone”`;
  },
  unreachable: ({ instances, host, leftMs }) =>
    `${instances} 个实例所在的节点${host === undefined ? "" : `（${host}${instances > 1 ? " 等" : ""}）`}已失联${leftMs === undefined ? "" : `。若节点未恢复，将在 ${span(leftMs)}后开始替换`}`,
  waitsForData,
  waitsForVolumeOperation: ({ operation, target, message, copiesApp }) =>
    copiesApp
      ? `此次发布正在将 ${copiesApp} 的数据复制到 ${target}${quoted("详情", message)}`
      : `正在等待 ${target} 的卷${{ move: "迁移", backup: "备份", restore: "恢复", export: "导出", import: "导入", verify: "验证", download: "下载" }[operation]}完成${quoted("详情", message)}`,
  volumeOperationDelayed: ({ target, message }) => `${target} 的卷操作正在等待或重试${quoted("详情", message)}`,
  newerVolumeCopy: ({ host, volumeId, target, needsChoice }) => {
    const id = volumeId.slice(0, 8);
    const found = `节点 ${host} 上的卷 ${id} 来自一次迁移、恢复或导入，而 Marathon 恢复后的状态中没有该操作的记录`;
    return needsChoice
      ? `${found}。选定数据前不会启动任务：运行“mesolite volumes restore ${target} --from ${id}”使用该副本，或运行“mesolite volumes delete ${id}”将其丢弃`
      : `${found}。该节点报告副本是否完整、且旧任务不再使用它之后，任务才会启动`;
  },
  waitsForMigration: ({ migration, hasFailed }) =>
    hasFailed
      ? `迁移任务 ${migration} 在恢复的数据上运行失败。请查看其日志并重启它，或跳过迁移任务重新恢复`
      : `正在等待迁移任务 ${migration} 在恢复的数据上运行完成`,
  divergedCopy: ({ host, volumeId }) =>
    `节点 ${host} 上的旧副本 ${volumeId.slice(0, 8)} 在被替换后仍有写入，可能含有当前副本没有的数据。请先导出，再将其删除`,
  oldVolumeCopy: ({ host, volumeId }) => {
    const id = volumeId.slice(0, 8);
    return `节点 ${host} 上的卷 ${id} 是旧副本，存有新副本的机器恢复后任务才会启动。如果该机器已损坏，请运行“mesolite volumes restore ${id}”恢复最新备份，或加上“--from ${id}”继续使用旧数据`;
  },
  namedVolume: ({ name, why, host, other }) =>
    ({
      new: `卷 ${name} 尚未创建。它将创建在满足所有使用者的约束、并存有其其他卷的节点上`,
      pinned: `任务只能在存有卷 ${name} 的节点 ${host} 上运行。如需使用其他机器，请迁移该卷`,
      lost: `节点 ${host} 上的卷 ${name} 已丢失。请从备份恢复，或删除该卷后用空卷启动`,
      copies: `发现了卷 ${name} 的多个副本，无法确定哪个是最新的。请删除多余的副本，只保留一个`,
      role: `卷 ${name} 已为角色 ${other} 预留，只有该角色的任务可以挂载`,
      split: `卷 ${name} 位于 ${host}，而卷 ${other} 位于另一台机器。请将它们迁移到同一台机器`,
      resizing: `正在调整卷 ${name} 的大小，需等待所有使用者停止`,
      previousWriter: `已删除或已替换的定义的任务可能仍在写入 ${host} 上的卷 ${name}。该任务结束后，新的写入者才会启动`,
    })[why],
  volumeNearlyFull: ({ volume, host, usedMiB, sizeMiB = 0, suggestedMiB, isAtTeamLimit }) =>
    `节点 ${host} 上的卷“${volume}”已使用 ${mib(usedMiB)}，上限为 ${mib(sizeMiB)}。超出上限的任务可能被终止。${isAtTeamLimit ? "团队的磁盘限额已不足以扩容，请删除数据或不再使用的卷，或请管理员提高限额。" : suggestedMiB === undefined ? "该节点没有剩余空间，请先迁移该卷再扩容" : "请扩大该卷"}`,
  volumeKeepsSize: ({ volume, host }) =>
    `节点 ${host} 上的卷“${volume}”与定义中的大小不一致。任务重启时，如果节点有足够空间且容得下现有数据，就会调整大小`,
  quotaLimit: ({ role, lacking }) => `再启动一个任务会超出角色 ${role} 的配额上限（尚缺：${amounts(lacking)}）`,
  headroom: ({ role, lacking }) => `空闲资源需留作其他角色的配额保证，角色 ${role} 无法使用（尚缺：${amounts(lacking)}）`,
  looksForAgents: () => "Marathon 已向所有节点请求邀约，以确定哪些节点符合条件",
  noAgentMatches: () => "目前没有符合条件的节点，一旦出现就会在其上启动实例",
  agentsWithoutInstance: ({ matching, without, agents }) => {
    const named = agents.map((agent) => `${agent.host}：${mismatches(agent.mismatches) || "上一个任务退出后尚未收到邀约"}`);
    const more = without > agents.length ? [`另有 ${without - agents.length} 个节点`] : [];
    return [`${matching} 个符合条件的节点中有 ${without} 个没有实例`, ...named, ...more].join("。");
  },
  asksSoon: ({ leftMs }) => `Marathon 将在 ${span(leftMs)}后再次请求资源邀约（--min_revive_offers_interval）`,
  noOffers: (item) => tooLarge(item) ?? `自排队以来，Marathon 尚未收到角色 ${item.role} 的资源邀约`,
  offersDoNotFit: (item) => tooLarge(item) ?? "Marathon 收到了资源邀约，但都不满足要求",
  unknownField: ({ path, suggestion, parent }) =>
    `上次修改定义时包含未知字段${path ? ` ${path}` : ""}，已被忽略${parent ? `。该字段应放在 ${parent} 中` : ""}${suggestion ? `。您是否想写 ${suggestion}？` : ""}`,
  missingDependency: ({ dependency, isBlocking }) => `依赖项 ${dependency} 不存在，${isBlocking ? "请删除此依赖" : "已被忽略"}`,
  stopped: ({ runId, agoMs }) => `最近一次运行（${runId}）于 ${span(agoMs)}前被手动停止`,
  timeLimit: ({ runId, agoMs }) => `上次运行 ${runId} 因达到时间上限，已于 ${span(agoMs)}前被停止`,
  waitsForApp: ({ appId, migration, runsPrevious }) =>
    `在${migration ? `迁移 ${migration} 成功` : `应用 ${appId} 部署完成`}之前，该作业${runsPrevious ? "仍运行上一版本" : "无法运行"}`,
  waitsForOwner: ({ ownerId, host }) =>
    host ? `此 sidecar 只能在 ${host} 上随 ${ownerId} 启动，该机器须有其资源和卷` : `此 sidecar 将在 ${ownerId} 的实例就绪后启动`,
  waitsForSidecar: ({ sidecarId, host }) =>
    host ? `只能在 ${host} 上启动，其 sidecar（如 ${sidecarId}）的数据在那里` : `sidecar ${sidecarId} 尚未在每个实例旁正常运行`,
  startedTooLate: ({ runId, agoMs }) =>
    `最近一次运行（${runId}）于 ${span(agoMs)}前失败：未能在 startingDeadlineSeconds 内调度到节点`,
  preempted: ({ host, message }) => `${host} 上的一个任务被抢占，已重新排队，这不算作失败${quoted("任务消息", message)}`,
  queuedBehind: ({ position, priority, runs }) => {
    const named = runs.map((run) => `${run.jobId}（运行 ${run.runId}，优先级 ${run.priority}）`);
    const more = position - 1 - runs.length;
    const ahead = [...named, ...(more > 0 ? [`其他 ${more} 次运行`] : [])].join("、");
    return `本次运行的优先级为 ${priority}，在队列中排第 ${position} 位。排在前面的有：${ahead}`;
  },
  gangWaiting: ({ size, fitting }) =>
    `该任务组要等全部 ${size} 个任务能同时放下时才启动${fitting === undefined ? "" : `，最近的资源邀约只能容纳 ${fitting} 个`}`,
  revocableCpus: ({ wanted, total, free, largest }) =>
    total === 0
      ? "该作业可以使用可撤销 CPU，但目前没有节点提供。节点须以 --resource_estimator=usage 启动，且其上的任务有闲置的 CPU，才会提供可撤销 CPU"
      : `该作业可以使用可撤销 CPU：每个任务需要 ${wanted} 核；各节点共有 ${total} 核，其中空闲 ${free} 核，单个节点最多空闲 ${largest} 核${largest >= wanted ? "。任务还需要同一节点上的常规内存等其他资源" : ""}`,
  ranksStopping: ({ instances, restarts }) =>
    `本次运行有任务提前退出，Marathon 正在终止其余 ${instances} 个任务，${restarts ? "随后整组重启" : "随后本次运行将失败"}`,
  waitsForDrivers: ({ drivers }) =>
    `正在等待其他 ${drivers} 个框架运行结束。它们的驱动程序最多使用四分之一的资源，以便为其任务留出空间`,
  runTooLarge: ({ needs, size, capacity, constraints, teamLimit, gpuModels }) => {
    if (teamLimit)
      return `该运行需要 ${size} 个任务，每个需要 ${amounts(needs)}，但团队的上限是 ${amounts(teamLimit)}。请减少资源需求，或请管理员提高上限`;
    if (gpuModels) return `没有节点具有所需型号的 GPU。集群中的型号：${gpuModels.join("、") || "无"}`;
    if (capacity === 0) return `每个任务需要 ${amounts(needs)}，但符合约束的节点都不够大。请减少资源需求、修改约束或添加节点`;
    const limited = constraints ? `受约束 ${constraints.map((constraint) => constraint.join(" ")).join("、")} 的限制，` : "";
    return `该任务组有 ${size} 个任务，每个需要 ${amounts(needs)}，但${limited}集群即使完全空闲也只能容纳 ${capacity} 个。请降低 parallelism、${constraints ? "修改约束" : "减少资源需求"}或添加节点`;
  },
  missed: ({ agoMs }) => skipped(agoMs, "直到 startingDeadlineSeconds 到期，Marathon 都没有选出领导者"),
  forbidden: ({ agoMs }) => skipped(agoMs, "上一次运行尚未结束，而定时计划禁止并发运行"),
  tooMany: ({ agoMs, maxRuns }) => skipped(agoMs, `该作业已有 ${maxRuns} 次运行尚未结束`),
  waitsForJobs: ({ jobIds }) => `该作业会在以下作业成功后运行：${jobIds.join("、")}`,
  noSchedule: () => "该作业没有定时计划，需手动运行",
  disabled: (item) => `${schedule(item)}已停用`,
  over: (item) => `${schedule(item)}不会再触发`,
  notDue: (item) => `${schedule(item)}将在 ${span(item.leftMs)}后触发`,
});

export const failureAdvice: Readonly<Record<TaskFailureKind, string>> = {
  diskFull: "请清理节点的磁盘空间",
  machineOutOfMemory:
    "请把 mem（Compose 中为 mem_reservation）调高到任务所需的大小，或检查是否有内存泄漏。机器内存耗尽时，超出预留量的任务会最先被终止",
  memoryLimit: "任务超出了内存限制，请调高 mem",
  diskLimit: "任务超出了磁盘限制，请调高 disk",
  commandNotFound: "节点或镜像中找不到该程序，请检查命令",
  commandNotExecutable: "该程序不可执行，请检查命令",
  fetchFailed: "文件下载失败，请检查 fetch 中的地址",
  teamDiskLimit: "请删除团队的数据或不再使用的卷，或请管理员调高磁盘上限",
  volumeLimit: "请扩大卷：数据已超出卷的大小",
  networkUnavailable: "请修复该机器上的集群网络：mesolite cluster status 会显示其状态",
  networkRejected: "请修正 networks 或 Docker 参数，或在具备该网络的节点上运行应用",
  volumeUnusable: "请检查节点上的卷目录：挂载其磁盘，或从备份恢复该目录",
  unknownUser: "请将 user 设为节点上存在的用户",
  imageFailed:
    "请检查镜像名称。私有镜像仓库请运行 mesolite registry login HOST；本机上的镜像请运行 mesolite image push NAME 后重新部署",
  healthCheckFailed: "请修正健康检查的配置，或解决它发现的问题",
  other: "请查看任务日志，排查任务失败的原因",
};

const labelReasons: Readonly<Record<LabelIssue["reason"], string>> = {
  rawTemplate: "已被忽略，因为代理不使用 HAProxy 配置文本",
  unsupported: "不受支持，已被忽略",
  invalidValue: "含有无效的值，该值已被忽略",
  noSuchPort: "已被忽略，因为定义中没有该序号的 TCP 端口",
  noGroup: "已被忽略，因为该端口不属于任何代理组：请添加标签 HAPROXY_GROUP=external",
  noHost: "已被忽略，因为该端口没有 VHOST 标签",
  tooManyRoutes: "超出了路由、监听端口或虚拟 IP 的数量上限，因此其中一部分不会生效",
  restrictsPort: "用于限制访问，但代理无法执行该限制，因此不会转发此端口。如需不加限制地转发，请删除该标签",
  bypassesRule: "会绕过 expose 的访问规则开放主机名或服务端口，因此代理不提供该入口。如需开放，请在 expose 中添加一项",
  restrictsListener: "用于限制或加密服务端口，但代理不支持该功能，因此不会开放该端口。如需作为普通端口开放，请删除该标签",
};

const ignoredLabel = ({ label, reason }: LabelIssue): string => `标签 ${label} ${labelReasons[reason]}`;

const endpointStates: Readonly<Record<string, string>> = {
  starting: "正在启动",
  unhealthy: "不健康",
  notReady: "未就绪",
  draining: "正在排空",
  unreachable: "不可达",
};

const certificateStatuses = { valid: "仍然有效，但需要处理", pending: "正在申请", expired: "已过期", failed: "不可用" } as const;

export const serviceProblem = renderer<ServiceProblem, "code">("code", {
  noProxy: ({ groups }) =>
    `代理组 ${groups.join(" 或 ")} 没有已连接的代理：请运行“mesolite proxy --marathon=URL --group=${groups[0]}”`,
  noHttpsPort: ({ host }) => `${host} 的路由需要 HTTPS，但其代理都没有 HTTPS 端口：请在启动代理时去掉 --no-https`,
  noDnsServer: () => "没有已连接的 DNS 服务器，因此无法访问该服务的名称和虚拟 IP：请在每个节点上运行“mesolite dns”",
  noServingInstance: ({ states, awaitingHealthCheck, usesFallback }) => {
    const counts = Object.entries(states).map(([state, count]) => `${count} 个实例${endpointStates[state] ?? state}`);
    const outcome = usesFallback ? "没有健康的实例，因此已发布的端口使用正在运行的实例" : "没有可以接收流量的实例";
    const text = `${outcome}：${counts.length > 0 ? counts.join("，") : "没有正在运行的实例"}`;
    if (awaitingHealthCheck === undefined) return text;
    return `${text}。${awaitingHealthCheck} 个实例正在运行，但尚未通过健康检查；“mesolite explain”会显示原因`;
  },
  conflict: ({ claim, holder }) =>
    `${holder === undefined ? "另一个应用或 Pod" : holder} 也声明了${claim.startsWith(":") ? `监听端口 ${claim.slice(1)}` : ` ${claim}`}，并接收其流量：请删除其中一方的声明`,
  ignoredLabel,
  maintenance: ({ claim }) => `${claim} 正在显示维护页面：如需恢复服务，请从路由中删除“maintenance”`,
  passwordSecret: ({ secret, problem }) =>
    `basicAuth 的密钥 ${secret} ${problem === undefined ? "不存在" : "不可用"}，因此无人能够登录：请用“mesolite secret set ${secret}”保存 USER:PASSWORD 行${quoted("详情", problem)}`,
  authApp: ({ app, reason }) =>
    `forwardAuth 的应用 ${app} ${{ noSuchApp: "不存在", noSuchPort: "没有该端口", notServing: "没有健康的实例" }[reason]}，因此请求会收到状态码 503`,
  ...portProblems,
  reservedPort: ({ port, hosts }) =>
    `${hosts.join("、")} 上的代理不会打开监听端口 ${port}，因为该端口保留给 SSH 或守护进程：请选择其他端口`,
  withdrawnNetwork: ({ network, reason }) => `策略已不允许使用 ${network}，新任务不会加入该网络${quoted("详情", reason)}`,
  noHostPort: ({ port }) =>
    `端口 ${port} 没有主机端口，只有能路由到容器网络的机器才能访问。如需从所有机器访问，请设置 "hostPort": 0`,
  certificate: ({ host, status, problem }) => `${host} 的证书${certificateStatuses[status]}${quoted("详情", problem)}`,
});

export const warning = renderer<PlanWarning, "code">("code", {
  missingDependency: ({ dependency }) => `依赖项 ${dependency} 不存在，将被忽略`,
  deadlineTooShort: ({ deadlineSeconds, minSeconds }) =>
    `新实例至少运行 ${minSeconds} 秒才算成功，因此无法满足 ${deadlineSeconds} 秒的期限`,
  setuidWithheld: ({ grant }) =>
    `策略禁用了 sudo 等 setuid 程序。${grant ?? "容器须有自己的网络，只挂载策略明确列出的主机路径，且不以策略中的 Unix 用户运行，才能使用这些程序"}`,
  capabilitiesWithheld: ({ capabilities, grant }) =>
    `策略移除了 Docker 的默认能力 ${capabilities.join("、")}${grant ? `。如有需要，请在 cap_add 中列出，并请管理员授权（${grant}）` : ""}`,
  canariesCoverAll: () => "金丝雀实例已涵盖全部实例，因此更新不会暂停",
  volumeKeepsSize: ({ containerPath, sizeMiB, requestedMiB }) =>
    `卷“${containerPath}”将保持现有的 ${mib(sizeMiB)}，不会调整为定义中的 ${mib(requestedMiB)}`,
  retainedDataUnused: ({ containerPath, command }) =>
    `新卷“${containerPath}”初始为空，但有一个已保留的卷使用同一路径。如需其中的数据，请随后运行“${command}”`,
  dataLeftBehind: ({ path, command }) =>
    `${path} 不在卷中，新容器启动时不会包含其中的数据。旧副本保留一周：回滚即可恢复，也可用“${command}”下载`,
  passwordWithoutHttps: ({ claim }) => `浏览器会以明文发送 ${claim} 的密码。请添加“tls”，除非前置的负载均衡器已提供 HTTPS`,
  portBypassesRule: ({ claim }) => `端口 ${claim} 可绕过路由的访问规则访问该服务。请移除它，或仅在 127.0.0.1 上发布`,
  ignoredLabel,
});

export const masterProblem = renderer<MasterProblem, "code">("code", {
  notRegistered: () => "Marathon 尚未注册到主节点",
  requestFailed: ({ url, error }) => `请求 ${url} 失败${quoted("错误信息", error)}`,
  badStatus: ({ url, status, body }) => `${url} 返回了状态码 ${status}${quoted("响应内容", body)}`,
  frameworkMissing: ({ url }) => `${url} 的响应中没有 Marathon 框架`,
  masterRecovering: () => "主节点刚刚当选，仍在等待代理节点重新注册",
  tooManyRoles: ({ roles, maxRoles }) => `最多只能预测 ${maxRoles} 个角色的调度位置，而此更改涉及 ${roles} 个`,
  searchLimitReached: () => "此更改规模过大，未能尝试所有节点，因此部分显示为等待的实例实际上可能放得下",
});
