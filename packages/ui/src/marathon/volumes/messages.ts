import { catalogue, numberText, plural } from "../../shared/language.ts";
import type { RetentionReason, VolumeAction, VolumeState } from "./volume.ts";

const byCount = (n: number, one: string, many: string): string => (n === 1 ? one : many);

/** Texts about persistent volumes. */
export const volumeMessages = catalogue({
  en: {
    volume: "Volume",
    owner: "Owner",
    path: "Path",
    agent: "Agent",
    size: "Size",
    unknownSize: "unknown",
    volumesOf: (id: string) => `Volumes of ${id}`,
    showAllVolumes: "Show all volumes",
    noVolumes:
      "There are no persistent volumes. Marathon creates one for each instance of an app or pod that defines a persistent volume.",
    noVolumesOf: (id: string) => `${id} has no persistent volumes.`,
    onlyPermitted: "The list only includes apps and pods for which you have the view_apps permission.",
    notLoaded: "The volumes could not be loaded",
    unsupported: "The Marathon leader does not provide /v2/volumes. Upgrade it to list and delete volumes here.",
    states: {
      "in-use": "In use",
      suspended: "Suspended",
      retained: "Retained",
      deleting: "Deleting",
      missing: "Missing",
    } satisfies Record<VolumeState, string>,
    stateNotes: {
      suspended: "The app or pod that owns this volume was scaled down. It uses the data again when it is scaled up.",
      deleting: "The data is destroyed when the agent next offers the volume.",
      missing: "The agent does not have this volume. Delete the volume so that its instance can start on a new, empty volume.",
    },
    retentionReasons: {
      appRemoved: "A rollback or a group update removed the app or pod that owned this volume.",
      restored: "The restored backup does not contain the instance that owned this volume.",
      imported: "The instance that owned this volume could not be imported.",
      discovered: "Marathon found this volume on the agent and had no record of it.",
    } satisfies Record<RetentionReason, string>,
    // Deleting a volume
    delete: "Delete",
    deleteVolume: "Delete volume",
    deleteLabel: (id: string) => `Delete volume ${id}`,
    deleteTitle: (id: string) => `Delete volume ${id}?`,
    cannotDelete: "This volume cannot be deleted",
    dataIsDestroyed: (path: string, owner: string) =>
      `All data that ${owner} stored in "${path}" on this volume is destroyed. This cannot be undone.`,
    instanceIsRemoved: "The suspended instance is removed too. Any other volumes of that instance are retained.",
    recordIsRemoved:
      "The agent does not have this volume, so Marathon only removes its record of the volume. An instance that is waiting for the volume starts with an empty one instead, and keeps its other volumes.",
    // Plans
    planned: {
      delete: (n: number) => `${plural(n, "volume")} ${byCount(n, "is deleted with its", "are deleted with their")} data`,
      retain: (n: number) => `${plural(n, "volume")} ${byCount(n, "is retained with its", "are retained with their")} data`,
      reuse: (n: number) => `${plural(n, "retained volume")} ${byCount(n, "is", "are")} reused`,
      skip: (n: number) => `${plural(n, "retained volume")} ${byCount(n, "is", "are")} not used`,
    } satisfies Record<VolumeAction, (n: number) => string>,
    plannedNotes: {
      delete: "This cannot be undone, not even by a rollback.",
      retain: "The data stays on the agent until you create the app or pod again, or delete the volume.",
      reuse: "Instances start with the existing data. To start without it, delete the volume first.",
      skip: "The new definition uses a different role, or has no volume at that path. The data is still retained.",
    } satisfies Record<VolumeAction, string>,
    description: (path: string, owner: string, agent: string) => `"${path}" of ${owner} on ${agent}`,
    showAll: (n: number) => `Show all ${numberText(n)}`,
    // The page of an app
    showMissing: (n: number) => byCount(n, "Show the missing volume", "Show the missing volumes"),
    pathsOnAgent: (paths: string, host: string) => `${paths} on ${host}`,
    killKeepsData: "The instance restarts on the same agent and keeps its persistent volumes.",
  },
  zh: {
    volume: "卷",
    owner: "所有者",
    path: "路径",
    agent: "代理节点",
    size: "大小",
    unknownSize: "未知",
    volumesOf: (id) => `${id} 的持久卷`,
    showAllVolumes: "显示所有持久卷",
    noVolumes: "没有持久卷。应用或容器组定义了持久卷后，Marathon 会为它的每个实例创建一个。",
    noVolumesOf: (id) => `${id} 没有持久卷。`,
    onlyPermitted: "列表只包含您拥有 view_apps 权限的应用和容器组。",
    notLoaded: "无法加载持久卷",
    unsupported: "当前的 Marathon 领导者不提供 /v2/volumes。升级后即可在此查看和删除持久卷。",
    states: { "in-use": "使用中", suspended: "已暂停", retained: "已保留", deleting: "删除中", missing: "缺失" },
    stateNotes: {
      suspended: "所有者已缩容，扩容时会重新使用这些数据。",
      deleting: "代理节点下次提供此卷时，数据即被销毁。",
      missing: "代理节点上没有此卷。删除后，其实例会使用空卷启动。",
    },
    retentionReasons: {
      appRemoved: "回滚或分组更新移除了它的所有者。",
      restored: "恢复的备份中没有它的实例。",
      imported: "导入时未能接管它的实例。",
      discovered: "Marathon 在代理节点上发现了此卷，但没有它的记录。",
    },
    delete: "删除",
    deleteVolume: "删除卷",
    deleteLabel: (id) => `删除卷 ${id}`,
    deleteTitle: (id) => `删除卷 ${id}？`,
    cannotDelete: "无法删除此卷",
    dataIsDestroyed: (path, owner) => `${owner} 保存在此卷“${path}”中的所有数据都会被销毁。此操作无法撤销。`,
    instanceIsRemoved: "已暂停的实例也会被移除。该实例的其他卷会被保留。",
    recordIsRemoved: "代理节点上没有此卷，因此 Marathon 会移除它的记录。等待此卷的实例会改用一个空卷启动，并继续使用它的其他卷。",
    planned: {
      delete: (n) => `删除 ${n} 个卷及其数据`,
      retain: (n) => `保留 ${n} 个卷及其数据`,
      reuse: (n) => `重新使用 ${n} 个已保留的卷`,
      skip: (n) => `不使用 ${n} 个已保留的卷`,
    },
    plannedNotes: {
      delete: "此操作无法撤销，回滚也不能恢复数据。",
      retain: "数据会留在代理节点上，直到重新创建其所有者或您删除该卷。",
      reuse: "实例会使用现有数据启动。如不需要这些数据，请先删除该卷。",
      skip: "此定义的角色不同，或在该路径上没有卷。数据继续保留。",
    },
    description: (path, owner, agent) => `${owner} 的“${path}”，位于 ${agent}`,
    showAll: (n) => `显示全部 ${numberText(n)} 个`,
    showMissing: () => "查看缺失的卷",
    pathsOnAgent: (paths, host) => `${paths}，位于 ${host}`,
    killKeepsData: "该实例会在同一代理节点上重启，并保留其持久卷。",
  },
});
