/**
 * The app list is rendered before React has loaded (packages/ui/src/shared/first-screen.ts). These tests check that this changes
 * nothing for the user.
 */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

const apps = [
  { id: "/shop/web", cmd: "exec sleep 1000", cpus: 0.1, mem: 32, instances: 2 },
  { id: "/shop/huge", cmd: "exec sleep 1000", cpus: 1000, mem: 32, instances: 1200 },
  { id: "/rest", cmd: "exec sleep 1000", instances: 0 },
];

test("the first screen matches what React renders in both languages, and early input is not lost", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  // The first screen has no measured usage, so its response must not arrive before the comparison.
  await page.context().route("**/v2/usage*", () => undefined);
  const { release } = await holdReact(page);
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByText("There are no applications yet").waitFor();
  expect(await isReactThere(page)).toBe(false);
  release();
  await untilReact(page);

  for (const app of apps) {
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(`${cluster.marathonUrl}/v2/apps`, { method: "POST", headers, body: JSON.stringify(app) });
    expect(answer.status, await answer.text()).toBe(201);
  }
  await page.getByText("2/2").waitFor();
  await page.getByText("Waiting", { exact: true }).waitFor();
  // Marathon renders the first screen. The browser renders it instead if Marathon has too many apps.
  for (const [language, path] of [
    ["zh", "/ui/"],
    ["zh", "/ui/marathon.html"],
    ["en", "/ui/marathon.html"],
    ["en", "/ui/"],
  ] as const) {
    await page.context().addCookies([{ name: "mesolite-language", value: language, url: cluster.marathonUrl }]);
    const sent = await (await page.request.get(`${cluster.marathonUrl}${path}`)).text();
    expect(sent.includes(">web</span>"), path).toBe(path === "/ui/");
    const held = await holdReact(page);
    await page.goto(`${cluster.marathonUrl}${path}`);
    await page.getByText("/shop/web").waitFor();
    const first = await contentOf(page);
    expect(await isReactThere(page)).toBe(false);
    held.release();
    await untilReact(page);
    expect(await contentOf(page)).toEqual(first);
  }

  for (const width of [390, 800, 1100]) {
    await page.setViewportSize({ width, height: 800 });
    const box = await page.getByRole("row").filter({ hasText: "/shop/web" }).boundingBox();
    expect(box?.height, `at ${width} px a name keeps its line, or two`).toBeLessThan(65);
  }
  await page.setViewportSize({ width: 1280, height: 800 });

  // Only the browser knows the URL fragment. The list must not be shown if the fragment points to another page.
  const elsewhere = await holdReact(page);
  await page.goto(`${cluster.marathonUrl}/ui/#/deployments`);
  await page.reload();
  await page.waitForFunction(() => document.documentElement.dataset["mantineColorScheme"]);
  expect(await page.locator("#root").innerHTML()).toBe("");
  elsewhere.release();
  await page.getByRole("heading", { name: "Deployments" }).waitFor();
  await page.goto(`${cluster.marathonUrl}/ui/`);

  const held = await holdReact(page);
  await page.reload();
  await page.getByRole("button", { name: "Group tree" }).click();
  await page.getByLabel("Search id, label, image, host").fill("web");
  held.release();
  await untilReact(page);
  await page.getByRole("button", { name: "shop/ 1" }).waitFor();
  expect(await page.getByRole("table").getByRole("link").allTextContents()).toEqual(["web"]);
  expect(await page.getByLabel("Search id, label, image, host").evaluate((box) => box === document.activeElement)).toBe(true);
  await page.waitForURL(/q=web/);
  expect(errors).toEqual([]);
});

test("a link that is clicked while the page is still loading leads to its target", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const headers = { "Content-Type": "application/json" };
  await fetch(`${cluster.marathonUrl}/v2/apps`, { method: "POST", headers, body: JSON.stringify(apps[2]) });
  await using browser = await openBrowser();
  const { page } = browser;
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(/\/v2\/info$/, async (route) => {
    await released;
    await route.continue();
  });
  const requested = page.waitForRequest(/\/v2\/info$/); // The main script sends this request. The first screen does not need it.
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await requested;
  await page.waitForTimeout(500); // By then the main script has prepared the list.
  await page.getByRole("link", { name: "/rest" }).click();
  release();
  await page.getByRole("heading", { name: "rest", exact: true }).waitFor();
});

/** Delays the page's main script, which contains React, until `release` is called. */
async function holdReact(page: Page): Promise<{ release: () => void }> {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.unrouteAll();
  await page.route(/\/assets\/main-/, async (route) => {
    await released;
    await route.continue();
  });
  return { release };
}

function isReactThere(page: Page): Promise<boolean> {
  return page.evaluate(() => Object.keys(document.querySelector(".shell") ?? {}).some((key) => key.startsWith("__react")));
}

async function untilReact(page: Page): Promise<void> {
  await page.waitForFunction(() => Object.keys(document.querySelector(".shell") ?? {}).some((key) => key.startsWith("__react")));
}

/**
 * Returns every element of the main area with its attributes and text. The navigation rail is excluded because it changes as data
 * loads.
 */
function contentOf(page: Page): Promise<readonly string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>("main *")].map((element) => {
      const attributes = [...element.attributes].map(({ name, value }) =>
        name === "style" ? element.style.cssText : `${name}=${value}`,
      );
      const texts = [...element.childNodes].flatMap((node) => (node.nodeType === Node.TEXT_NODE ? [node.textContent ?? ""] : []));
      return `${element.tagName} ${attributes.sort().join(" ")} ${texts.join("")}`;
    }),
  );
}
