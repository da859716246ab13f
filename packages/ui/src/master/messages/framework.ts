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
    noSuchFramework: "主节点不知道此标识的框架。",
    teardown: "拆除",
    teardownTitle: (name: string) => `拆除 ${name}`,
    teardownWhat: (tasks: number) => `它的 ${tasks} 个任务将立即结束，并且它永远不能再以此标识注册。此操作无法撤销。`,
    shareHint: "以其占用最多的资源计",
    activeFrameworks: "已注册",
    offersOfRole: (role: string) => `角色 ${role} 目前未被邀约的代理节点及原因`,
    noObstacles: "没有阻碍：所有空闲资源都会被邀约。",
    whyNot: "原因",
    listSeparator: "；",
    whatHelps: "如何改善",
    noOffers: "没有框架占用邀约：它们在一秒内得到答复。",
    offersHint: "等待答复超过一秒的邀约。在此期间其他框架无法使用这些资源。",
    heldBy: "占用者",
  },
});
