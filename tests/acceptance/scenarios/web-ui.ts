import { buffer } from "node:stream/consumers";
import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { fillLogin, openBrowserOn } from "../../ui/pages.ts";
import { addressOf, applyLines, asAdmin, on, passwords, poll, runningTasks, startRepository, step, welcome } from "../cluster.ts";

const app = {
  id: "/notes",
  cmd: "echo written | tee data/note sandbox-file; exec sleep 9000",
  cpus: 0.1,
  mem: 32,
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
};

const urlOf = (path: string): string => `https://${addressOf("b")}:8443/ui/${path}`;

async function downloaded(page: Page, target: Locator): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent("download"), target.click()]);
  return buffer(await download.createReadStream());
}

/** Needs the masters a, b and c, and the deployer ann. Leaves a backup repository, and no task. */
export function webUi(): void {
  step("every download of the web UI works behind the login", async () => {
    await asAdmin(`config set ${(await startRepository()).join(" ")}`);
    await on.laptop.run(`${applyLines(app)}
      echo stored | mesolite artifact put - /notes/artifact
      mesolite run --name report --output result -- sh -c 'echo computed > result'
      mesolite volumes backup /notes`);
    await using browser = await openBrowserOn(on.laptop);
    const { page } = browser;
    const dialog = page.getByRole("dialog");
    const [link, button] = [
      (name: string | RegExp) => page.getByRole("link", { name, exact: true }).first(),
      (name: string | RegExp) => page.getByRole("button", { name, exact: true }).last(),
    ];
    const textOf = async (target: Locator): Promise<string> => String(await downloaded(page, target));
    await page.goto(urlOf("#/artifacts"));
    await fillLogin(page, "admin", welcome.password);
    expect(await textOf(link("/notes/artifact"))).toBe("stored\n");
    await page.goto(urlOf("#/jobs"));
    await link(/^report-/).click();
    expect(await textOf(link("Download"))).toContain("computed");

    await page.goto(urlOf("#/apps/%2Fnotes"));
    await page.getByRole("region", { name: "Log of /notes" }).getByText("written").waitFor();
    expect(await textOf(button("Download"))).toContain("written");
    await link(/^Log and files of /).click();
    await page.getByRole("region", { name: "file contents" }).waitFor();
    expect(await textOf(link("Download"))).toContain("written");
    await page.getByText("All files").click();
    expect(await textOf(link("Download sandbox-file"))).toBe("written\n");

    await page.goto(urlOf("cluster#/tasks?q=notes"));
    await link("/notes").click();
    expect(await textOf(link("Download sandbox-file"))).toBe("written\n");
    await button("stdout").click();
    expect(await textOf(link("Download"))).toContain("written");
    await page.goto(urlOf("cluster#/agents"));
    await page.locator('a[href*="/agents/"]').first().click();
    await link("Agent log").click();
    expect(await textOf(link("Download"))).toMatch(/registered/i);

    await page.goto(urlOf("#/volumes"));
    const choose = async (name: string): Promise<void> => {
      await page
        .getByRole("row")
        .filter({ hasText: "/notes" })
        .getByRole("button", { name: /^Actions for/ })
        .click();
      await page.getByRole("menuitem", { name }).click();
    };
    await choose("Download file");
    await dialog.getByLabel("Path").fill("note");
    expect(await textOf(dialog.getByRole("button", { name: "Download file" }))).toBe("written\n");
    await choose("Export");
    expect(await textOf(dialog.getByRole("button", { name: "Export" }))).toContain("written");

    await page.goto(urlOf("#/cluster"));
    const backup = page.getByRole("table", { name: "Backups" }).getByRole("link").first();
    expect((await downloaded(page, backup)).length).toBeGreaterThan(1_000);
    await button("Connect a framework").click();
    await dialog.getByLabel("Name of the framework").fill("chronos");
    await button("Create the files").click();
    expect(await textOf(link("env.sh"))).toContain("MESOS_MASTER");
    await asAdmin("remove /notes --yes");
    await poll(() => runningTasks("/notes")).toEqual([]);
  });

  step("no draft outlives a session, in any tab", async () => {
    await using browser = await openBrowserOn(on.laptop);
    const { page } = browser;
    const [other, away] = [await page.context().newPage(), await page.context().newPage()];
    const draft = async (tab: Page): Promise<void> => {
      await tab.goto(urlOf("#/create"));
      await tab.getByLabel("Environment").fill("KEY=private");
    };
    const leftIn = async (tab: Page): Promise<string> => {
      await tab.getByLabel("Environment").or(tab.getByLabel("Password")).waitFor();
      return tab.evaluate(() =>
        JSON.stringify([sessionStorage, [...document.querySelectorAll("textarea")].map((one) => one.value)]),
      );
    };
    await page.goto(urlOf("#/create"));
    await fillLogin(page, "admin", welcome.password);
    await page.getByLabel("Environment").waitFor();
    for (const tab of [page, other, away]) await draft(tab);
    await page.reload();
    expect(await leftIn(page)).toContain("private");
    await away.goto("about:blank");
    await page.getByRole("button", { name: "Log out" }).click();
    for (const tab of [page, other]) {
      await tab.getByLabel("Password").waitFor();
      expect(await leftIn(tab)).not.toContain("private");
    }
    await fillLogin(page, "ann", passwords.get("ann")!);
    await page.getByLabel("Environment").waitFor();
    await away.goBack();
    for (const tab of [page, away]) expect(await leftIn(tab)).not.toContain("private");

    await draft(page);
    const sessions = await on.laptop.json<{ id: string; user: string; client: string }[]>("mesolite session list --json");
    for (const { id, user, client } of sessions)
      if (user === "ann" && client === "browser") await asAdmin(`session revoke ${id}`);
    // Any request shows the end of the session to the page, unless one of its own already has.
    await page.evaluate(() => void fetch("../v2/info")).catch(() => {});
    await page.getByText("Your session has ended").waitFor();
    await fillLogin(page, "admin", welcome.password);
    await page.getByRole("button", { name: "Log out" }).waitFor();
    await page.goto(urlOf("#/create"));
    expect(await leftIn(page)).not.toContain("private");
  });
}
