import { catalogue, plural } from "../../shared/language.ts";

export const frameworkMessages = catalogue({
  en: {
    searchFrameworks: "Search name, role, user",
    noSuchFramework: "There is no framework with this ID.",
    teardown: "Tear down",
    teardownTitle: (name: string) => `Tear down ${name}`,
    teardownWhat: (tasks: number) =>
      `Its ${plural(tasks, "task")} ${tasks === 1 ? "is" : "are"} killed immediately, and the framework can never register with this ID again. This cannot be undone.`,
    shareHint: "of its dominant resource",
    activeFrameworks: "Registered",
    offersOfRole: (role: string) => `Why agents are not offered to role ${role}`,
    noObstacles: "Nothing prevents offers: the framework is offered all free resources.",
    whyNot: "Reason",
    listSeparator: "; ",
    whatHelps: "Suggestion",
    noOffers: "No offer has been outstanding for more than a second.",
    offersHint: "Offers that have been outstanding for more than a second. Other frameworks cannot use these resources.",
    heldBy: "Held by",
  },
  zh: {
    searchFrameworks: "搜索名称、角色、用户",
    noSuchFramework: "不存在此 ID 的框架。",
    teardown: "拆除",
    teardownTitle: (name: string) => `拆除 ${name}`,
    teardownWhat: (tasks: number) => `该框架的 ${tasks} 个任务将被立即终止，且框架无法再以此 ID 注册。此操作无法撤销。`,
    shareHint: "按主导资源计算",
    activeFrameworks: "已注册",
    offersOfRole: (role: string) => `角色 ${role} 未收到节点资源邀约的原因`,
    noObstacles: "邀约未受限制：所有空闲资源都会提供给该框架。",
    whyNot: "原因",
    listSeparator: "；",
    whatHelps: "建议",
    noOffers: "没有超过一秒仍未答复的邀约。",
    offersHint: "等待答复超过一秒的邀约。在此期间其他框架无法使用这些资源。",
    heldBy: "占用者",
  },
});
