/** The Chinese texts for moves, which the rebalance pages and the diagnoses share. */
import type { Move, MoveReason } from "@mesolite/api";

export const moveStatusesZh: Record<Move["status"], string> = {
  planned: "已计划",
  waiting: "等待中",
  starting: "正在启动替代实例",
  stopping: "正在停止原实例",
  moved: "已迁移",
  failed: "失败",
  cancelled: "已取消",
};

export const moveReasonsZh: Record<MoveReason, string> = {
  volumes: "它使用持久卷、外部卷或可写的主机卷。",
  onEveryAgent: "它在每个节点上运行。",
  sidecar: "它是 sidecar，或带有 sidecar。",
  instanceNumbers: "启用 instanceNumbers 时，必须先停止实例才能启动替代实例。",
  upgradeStrategy: "它的 upgradeStrategy 不允许额外的实例。",
  deployment: "有部署正在更改它。",
  evacuation: "有节点正在排空。",
  notSteady: "部分实例不健康，或运行的不是当前版本。",
  quota: "所属角色的配额不允许额外的实例。",
  forbidden: "您没有更新它的权限。",
  moving: "它的实例已在迁移中。",
  requested: "用户取消了迁移。",
  autoscaled: "自动扩缩容更改了实例数。",
  instanceChanged: "该实例已停止或已被删除。",
  earlierFailure: "该应用此前向同一节点的迁移已失败。",
  taskFailed: "替代实例已退出或丢失，原实例保持运行。",
  noCapacity: "目标节点未能及时提供合适的资源，原实例保持运行。",
  notReady: "替代实例未能及时通过检查，原实例保持运行。",
};
