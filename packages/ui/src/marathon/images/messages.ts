import { catalogue } from "../../shared/language.ts";
import { messages as marathon } from "../messages.ts";

/** Texts for the images page, in addition to those shared by all Marathon pages. */
const own = catalogue({
  en: {
    title: "Images",
    cannotList: "Cannot list the images",
    noImageYet: "There are no images yet. Run mesolite image push, or apply a Compose project that builds one.",
    noMatch: "No image matches the search.",
    searchImages: "Search images",
    image: "Image",
    imageState: "State",
    imageStates: { inUse: "In use", rollback: "For rollbacks", kept: "Kept", unused: "Unused" },
    incomplete: "Incomplete",
    lostImages:
      "No available master has all parts of the images that are shown as incomplete. Start the masters that are down, or run mesolite apply or mesolite image push again.",
    collection: "Unused images are removed automatically.",
    usedBy: "Used by",
    platform: "Platform",
    size: "Size",
    pushed: "Pushed",
    remove: "Delete",
    removeOf: (name: string) => `Delete ${name}`,
    removeTitle: (name: string) => `Delete ${name}?`,
    removePlan: "The image and all its tags are deleted. To run it later, push it again.",
    breaksRollback: (users: string) => `Earlier versions of ${users || "an app"} use this image. A rollback to them will fail.`,
  },
  zh: {
    title: "镜像",
    cannotList: "无法列出镜像",
    noImageYet: "暂无镜像。请运行 mesolite image push，或部署需要构建镜像的 Compose 项目。",
    noMatch: "没有匹配的镜像。",
    searchImages: "搜索镜像",
    image: "镜像",
    imageState: "状态",
    imageStates: { inUse: "使用中", rollback: "供回滚使用", kept: "已保留", unused: "未使用" },
    incomplete: "不完整",
    lostImages:
      "可用的主节点缺少标为不完整的镜像的部分内容。请启动已停止的主节点，或重新运行 mesolite apply 或 mesolite image push。",
    collection: "未使用的镜像会被自动删除。",
    usedBy: "使用者",
    platform: "平台",
    size: "大小",
    pushed: "推送于",
    remove: "删除",
    removeOf: (name) => `删除 ${name}`,
    removeTitle: (name) => `删除 ${name}？`,
    removePlan: "将删除该镜像及其所有标签。以后如需运行，请重新推送。",
    breaksRollback: (users) => `${users || "某个应用"} 的早期版本使用此镜像，回滚到这些版本将会失败。`,
  },
});

export const messages = { ...marathon, ...own };
