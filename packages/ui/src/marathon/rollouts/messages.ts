import { catalogue, plural } from "../../shared/language.ts";
import type { VersionHealth } from "../api.ts";

/** Texts about canaries, promotions, rollbacks and the health of versions. */
export const rolloutMessages = catalogue({
  en: {
    // Plans
    canariesStart: (n: number) => `${plural(n, "canary instance")} of the new version ${n === 1 ? "starts" : "start"} first`,
    canariesContinue: (n: number) => `${plural(n, "canary instance")} ${n === 1 ? "keeps" : "keep"} running`,
    pausesUntilPromoted: "The update pauses until you promote it; the other instances keep the old version",
    pausesFor: (duration: string) =>
      `The update pauses for ${duration}, unless you promote it earlier; the other instances keep the old version`,
    afterPromotion: (n: number) =>
      `After the promotion, ${plural(n, "new instance")} ${n === 1 ? "starts" : "start"} and the remaining old ones stop`,
    warning: (text: string) => `Warning: ${text}`,
    // Promotions
    promoteApp: (id: string) => `Promote ${id}`,
    promoteAll: (n: number) => `Promote all ${n}`,
    paused: "Paused",
    notPromoted: "The promotion failed",
    // Rollbacks
    appScope: (id: string) => `Only ${id} is rolled back. Any other apps in its deployment continue.`,
    deploymentScope: (n: number) =>
      `The whole deployment is rolled back. This changes ${plural(n, "application")}${n > 0 ? ":" : "."}`,
    effects: {
      update: "returns to an earlier version",
      remove: "is removed, because the deployment created it",
      create: "is created again; any volumes that were deleted with it are not restored",
    },
    // Versions
    health: {
      healthy: "Was healthy",
      never: "Never healthy",
      unknown: "Health unknown",
    } satisfies Record<VersionHealth, string>,
    changedBy: (principal: string) => `by ${principal}`,
    notHealthyYet: "Not yet confirmed healthy",
    healthNotes: {
      never: "This version was never healthy. It is deployed like a new change, with any canaries and deadline that it defines.",
      unknown:
        "The health of this version is unknown. Either it never had an instance, or it was created before Marathon was last upgraded or imported.",
    },
  },
  zh: {
    canariesStart: (n) => `先启动 ${n} 个新版本的金丝雀实例`,
    canariesContinue: (n) => `${n} 个金丝雀实例继续运行`,
    pausesUntilPromoted: "更新随后暂停，直到您确认继续更新；其余实例保持旧版本",
    pausesFor: (duration) => `更新随后暂停 ${duration}，除非您提前确认继续更新；其余实例保持旧版本`,
    afterPromotion: (n) => `暂停结束后，${n} 个新实例启动，其余旧实例停止`,
    warning: (text) => `警告：${text}`,
    promoteApp: (id) => `继续更新 ${id}`,
    promoteAll: (n) => `继续更新全部 ${n} 个应用`,
    paused: "已暂停",
    notPromoted: "继续更新失败",
    appScope: (id) => `只回滚 ${id}。同一部署中的其他应用继续部署。`,
    deploymentScope: (n) => `回滚整个部署。这会更改 ${n} 个应用${n > 0 ? "：" : "。"}`,
    effects: {
      update: "将恢复到较早的版本",
      remove: "将被移除，因为它是此部署创建的",
      create: "将被重新创建；随它一起删除的卷不会恢复",
    },
    health: { healthy: "曾经健康", never: "从未健康", unknown: "健康状况未知" },
    changedBy: (principal) => `修改者：${principal}`,
    notHealthyYet: "尚未确认健康",
    healthNotes: {
      never: "此版本从未健康过。它会像新的更改一样部署，并使用其中定义的金丝雀设置和部署期限。",
      unknown: "此版本从未有过实例，或早于 Marathon 最近一次升级或导入。",
    },
  },
});
