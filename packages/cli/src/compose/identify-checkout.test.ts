import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { repositories } from "../../test/repositories.ts";
import { identifyCheckout } from "./identify-checkout.ts";

const detach = "git checkout -q --detach";
const alone = `${detach}; save a 1`;
const github = { GITHUB_SHA: "HEAD", GITHUB_REF_NAME: "main", GITHUB_REF_TYPE: "branch" };

test.each<[string, object, object]>([
  ["true", {}, { branch: "main", hasChanges: false, isPushed: true }],
  ["save a 1", {}, { branch: "main", hasChanges: false, isPushed: false }],
  ["git config status.showUntrackedFiles no; touch outside", {}, { hasChanges: true }],
  ["git rm -q --cached shop/compose.yaml; save .gitignore compose.yaml", {}, { hasChanges: true }],
  [`git branch other; ${detach}`, {}, { branch: "main", isPushed: true }],
  [`save a 1; git push -q; ${detach} HEAD~`, {}, { branch: "main", isPushed: true }],
  [`${alone}; git push -q origin HEAD:refs/heads/topic`, {}, { branch: "topic" }],
  [alone, {}, { branch: undefined, isPushed: false }],
  [alone, github, { branch: "main", isPushed: true }],
  [alone, { ...github, GITHUB_SHA: "another" }, { branch: undefined }],
  [alone, { ...github, GITHUB_REF_TYPE: "tag" }, { branch: undefined }],
  [alone, { ...github, GITHUB_REF_NAME: "7/merge", GITHUB_HEAD_REF: "main" }, { branch: "7/merge" }],
  [alone, { CI_COMMIT_SHA: "HEAD", CI_COMMIT_BRANCH: "main" }, { branch: "main" }],
  ["git remote set-url origin https://ci:p@ss/word@Example.com:8443/acme/shop.git", {}, { repository: "example.com/acme/shop" }],
  ["git remote set-url origin git@example.com:acme/shop", {}, { repository: "example.com/acme/shop" }],
])("after %j with %j, the revision has %j", (script, variables, expected) => {
  const { root, sh } = repositories({ "shop/compose.yaml": "" });
  const commit = sh("bob", `${script}; git rev-parse HEAD`);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value === "HEAD" ? commit : String(value));
  expect(identifyCheckout(join(root, "bob/shop"), ["compose.yaml"]).revision).toMatchObject({ commit, ...expected });
});
