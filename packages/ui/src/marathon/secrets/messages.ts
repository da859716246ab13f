import { catalogue } from "../../shared/language.ts";
import { messages as marathon } from "../messages.ts";

/** Texts for the secrets page, in addition to those shared by all Marathon pages. */
const own = catalogue({
  en: {
    secret: "Secret",
    setOne: "Set a secret",
    noSecretYet:
      "There are no secrets yet. Store passwords and keys here and refer to them in apps and jobs. Their values are never displayed.",
    changedAt: "Set",
    cannotDecrypt: "Encrypted with another key",
    usedBy: "Used by",
    nothing: "Nothing",
    andMore: (n: number) => `and ${n} more`,
    replaceValue: "Replace",
    replaceOf: (name: string) => `Replace ${name}`,
    remove: "Delete",
    removeOf: (name: string) => `Delete ${name}`,
    replaceTitle: (name: string) => `Replace the value of ${name}`,
    set: "Set",
    name: "Name",
    nameHint: "shop/db",
    value: "Value",
    showValue: "Show the value",
    restartNeeded: (users: string) => `Running tasks keep the old value until they are restarted: ${users}.`,
    removeTitle: (name: string) => `Delete ${name}?`,
    removePlan: "The value cannot be recovered.",
    removeInUse: (users: string) =>
      `It is used by ${users}. Running tasks are not affected, but new tasks wait until the secret is set again.`,
  },
  zh: {
    secret: "密钥",
    setOne: "设置密钥",
    noSecretYet: "暂无密钥。可在此保存密码和密钥，并在应用和作业中引用。密钥的值不会显示。",
    changedAt: "设置于",
    cannotDecrypt: "无法解密：加密时使用的是另一把密钥",
    usedBy: "使用者",
    nothing: "无",
    andMore: (n) => `以及另外 ${n} 个`,
    replaceValue: "替换",
    replaceOf: (name) => `替换 ${name}`,
    remove: "删除",
    removeOf: (name) => `删除 ${name}`,
    replaceTitle: (name) => `替换 ${name} 的值`,
    set: "设置",
    name: "名称",
    nameHint: "shop/db",
    value: "值",
    showValue: "显示输入内容",
    restartNeeded: (users) => `正在运行的任务在重启之前保留旧值：${users}。`,
    removeTitle: (name) => `删除 ${name}？`,
    removePlan: "删除后，密钥的值无法恢复。",
    removeInUse: (users) => `${users} 正在使用此密钥。运行中的任务不受影响，但新任务需等到密钥重新设置后才能启动。`,
  },
});

export const messages = { ...marathon, ...own };
