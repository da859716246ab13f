import type { AppPlan } from "@mesolite/api";
import { expect, test } from "vitest";
import { withoutNewSecrets } from "./without-new-secrets.ts";

const app: Partial<AppPlan> = {
  waiting: 1,
  causes: [{ kind: "waitsForSecrets", missing: ["a", "b"], closed: [], text: "a, b" }],
};

test.each([
  [["a", "b"], { waiting: 0, causes: [] }],
  [["a"], { waiting: 1, causes: [{ text: "the secret b is unavailable: mesolite secret set b" }] }],
  [["c"], app],
])("does not ask for the secrets %j that apply stores", (names, expected) => {
  expect(withoutNewSecrets(app as AppPlan, new Set(names))).toMatchObject(expected);
});
