import { expect, test, vi } from "vitest";

// The language is chosen when the modules load, and other test files share them.
vi.resetModules();
vi.stubGlobal("document", { cookie: "mesolite-language=zh" });
vi.stubGlobal("navigator", { language: "zh-CN" });
const { causeText, failureAdviceText, masterProblemText, mismatchText, serviceProblemText, warningTexts } =
  await import("./text.ts");
const { agentOffersText, offerChangeTexts } = await import("../../shared/diagnosis/offer-text.ts");
vi.unstubAllGlobals();
vi.resetModules();

const text = "English text";

test("renders diagnoses and advice in Chinese from their parameters", () => {
  expect(causeText({ kind: "backingOff", failures: 3, leftMs: 8000, delayMs: 16_000, text })).toBe(
    "任务已连续退出 3 次，将在 8 秒后再次启动（当前退避时间为 16 秒）。",
  );
  expect(mismatchText({ reason: "InsufficientMemory", wanted: 2048, available: 512, text })).toBe(
    "内存不足（需要 2 GiB，可用 512 MiB）",
  );
  expect(failureAdviceText({ kind: "mend", code: "fixTasks", failure: "memoryLimit", text })).toBe(
    "任务超出了内存限制，请调高 mem。",
  );
  expect(masterProblemText(text, { code: "notRegistered", problem: text })).toBe("Marathon 尚未注册到主节点");
});

test("renders the revocable CPUs of a waiting job in Chinese", () => {
  const none = { kind: "revocableCpus", wanted: 1, total: 0, free: 0, largest: 0, text };
  expect(causeText(none)).toContain("--resource_estimator");
  expect(causeText({ ...none, total: 3, free: 0.9, largest: 0.5 })).toContain("共有 3 核，其中空闲 0.9 核");
});

test("renders the problems of a service in Chinese", () => {
  expect(serviceProblemText({ code: "noServingInstance", states: { starting: 2, unhealthy: 1 }, text })).toBe(
    "没有可以接收流量的实例：2 个实例正在启动，1 个实例不健康。",
  );
  expect(serviceProblemText({ code: "conflict", claim: ":80", holder: "/a", text })).toContain("/a 也声明了监听端口 80");
});

test("quotes the message of a task unchanged", () => {
  const failure = { state: "TASK_FAILED", host: "a", atMs: Date.now(), message: "Command exited with status 3\n\ndetails" };
  expect(causeText({ kind: "tasksFail", ...failure, text })).toMatch(/任务消息：“Command exited with status 3”。$/);
});

test("translates the placeholders for a hidden framework and a hidden role", () => {
  const role = "that is hidden from you";
  const holder = { frameworkId: "", frameworkName: "a hidden framework", role, resources: [], sinceMs: Date.now(), offered: {} };
  const reason = { kind: "nothingFree", holders: [holder], reservedFor: [role] };
  const agent = { reason, text, changes: [{ kind: "free", amounts: { mem: 32 } }], changeTexts: [text] };
  expect(agentOffersText(agent)).not.toMatch(/[a-z]/);
  expect(offerChangeTexts(agent)).toEqual(["在该节点上释放资源：内存 32 MiB"]);
});

test("falls back to the server's text if the code is unknown or absent", () => {
  expect(causeText({ kind: "addedLater", text })).toContain(text);
  expect(warningTexts({ warnings: [text] })).toEqual([text]);
});
