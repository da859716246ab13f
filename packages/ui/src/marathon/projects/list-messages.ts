import { catalogue } from "../../shared/language.ts";

/** The texts about projects that the first screen needs. */
export const listMessages = catalogue({
  en: {
    project: "Project",
    projects: "Projects",
    address: "Address",
    release: "Release",
    stopped: "Stopped",
    stop: "Stop",
    start: "Start",
    failed: "failed",
    withChanges: "with changes",
    expiresIn: (span: string) => `expires in ${span}`,
    more: (count: number) => `Search to find the other projects (${count}).`,
  },
  zh: {
    project: "项目",
    projects: "项目",
    address: "地址",
    release: "发布",
    stopped: "已停止",
    stop: "停止",
    start: "启动",
    failed: "失败",
    withChanges: "含未提交的更改",
    expiresIn: (span) => `${span}后过期`,
    more: (count) => `另有 ${count} 个项目，请搜索。`,
  },
});
