/** Tests the secrets page in a real browser against a real cluster. */
import { MarathonClient } from "@mesolite/client";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { startApps, startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";

test("sets a missing secret from the app's page, lists its users, and replaces, deletes and restores it", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const env = { DB_PASSWORD: { secret: "db" } };
  const app = { id: "/web", cmd: 'echo "it has ${#DB_PASSWORD} letters"; sleep 100', cpus: 0.1, mem: 32 };
  await startApps(cluster.marathonUrl, [{ ...app, env, secrets: { db: { source: "shop/db" } } }]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb`);
  await page.getByRole("link", { name: "Set shop/db" }).click();
  const dialog = page.getByRole("dialog");
  const value = dialog.getByRole("textbox", { name: "Value" });
  await value.fill("hunter2\n");
  await dialog.getByRole("button", { name: "Set", exact: true }).click();
  const row = page.getByRole("table", { name: "Secrets" }).getByRole("row").filter({ hasText: "shop/db" });
  const barriers = [...(await checkAppearance(page, "secrets", row))];
  await row.getByRole("link", { name: "/web" }).click();
  await page.getByRole("region", { name: "Log of /web" }).getByText("it has 7 letters").waitFor();

  await page.getByRole("link", { name: "Secrets" }).click();
  await row.getByRole("link", { name: "Replace shop/db" }).click();
  await dialog.getByText("until they are restarted: /web").waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("link", { name: "Set a secret" }).click();
  await dialog.getByRole("textbox", { name: "Name" }).fill(" shop/db");
  await value.fill("a longer one");
  await dialog.getByText("until they are restarted: /web").waitFor();
  const notice = dialog.getByText("shop/db already has a value, which this replaces");
  barriers.push(...(await checkAppearance(page, "secrets-replace", notice)));
  await dialog.getByRole("button", { name: "Replace", exact: true }).click();
  await dialog.waitFor({ state: "hidden" });
  await row.getByRole("button", { name: "Delete shop/db" }).click();
  await dialog.getByText("It is used by /web").waitFor();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("There are no secrets yet").waitFor();

  const earlier = page.getByRole("table", { name: "Earlier values" }).getByRole("row");
  const choose = async (text: string, name: string) => {
    await earlier.filter({ hasText: text }).getByRole("button", { name }).click();
    await dialog.getByRole("button", { name }).click();
    await dialog.waitFor({ state: "hidden" });
  };
  await choose("Replaced", "Destroy");
  barriers.push(...(await checkAppearance(page, "earlier-values", earlier.filter({ hasText: "Destroyed" }))));
  await choose("Deleted", "Restore");
  await row.waitFor();

  await page.getByRole("button", { name: "Add a registry login" }).click();
  for (const [label, text] of Object.entries({ Registry: "r.example:5000", Team: "eng", "User name": "ci", Password: "x" }))
    await dialog.getByLabel(label).fill(text);
  await dialog.getByRole("button", { name: "Set", exact: true }).click();
  await page.getByRole("row", { name: "eng/_registries/r.example_5000 Image pulls from r.example:5000" }).waitFor();
  await page.getByRole("button", { name: "Add a registry login" }).click();
  for (const [label, text] of Object.entries({ Registry: "r.example:5000", Team: "eng" }))
    await dialog.getByLabel(label).fill(text);
  await dialog.getByText("already has a value").waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("link", { name: "Set a secret" }).click();
  await dialog.getByRole("textbox", { name: "Name" }).fill("no good name");
  await value.fill("x");
  await dialog.getByRole("button", { name: "Set", exact: true }).click();
  await dialog.getByRole("alert").getByText("consist of letters").waitFor();

  // Another user takes the name while the dialog is open.
  const marathon = new MarathonClient({ url: cluster.marathonUrl });
  await dialog.getByRole("textbox", { name: "Name" }).fill("taken");
  const { body: taken } = await marathon.secrets.set("taken", { value: "theirs" });
  await dialog.locator("[type=submit]").click();
  await dialog.getByText("taken already has a value").waitFor();
  expect(await marathon.secrets.list()).toContainEqual(taken);

  await page.goto(`${cluster.marathonUrl}/ui/#/projects/%2Fshop?tab=variables`);
  await page.getByRole("button", { name: "Set a variable" }).click();
  await dialog.getByLabel("Name").fill("TAG");
  await value.fill("mine");
  await marathon.projects.changeVariables("/shop", { set: { TAG: "theirs" } });
  await dialog.getByRole("button", { name: "Set a variable" }).click();
  await dialog.getByRole("alert").getByText("TAG has just been set by someone else").waitFor();
  const stored = async () => (await marathon.projects.variables("/shop", { values: true })).variables.map((one) => one.value);
  expect(await stored()).toEqual(["theirs"]);
  barriers.push(...(await checkAppearance(page, "variables-replace", dialog.getByText("TAG already has a value"))));
  await dialog.getByRole("button", { name: "Replace" }).click();
  await dialog.waitFor({ state: "hidden" });
  expect(await stored()).toEqual(["mine"]);
  await choose("TAG", "Restore");
  expect(await stored()).toEqual(["theirs"]);
  expect(barriers).toEqual([]);
  expect(errors.filter((trouble) => !trouble.includes("422"))).toEqual([]);
});
