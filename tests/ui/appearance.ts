import { mkdirSync } from "node:fs";
import { join } from "node:path";
import axe from "axe-core";
import type { Locator, Page } from "playwright-core";
import { repository } from "../support/program.ts";

/** The screenshots for manual review after a run. Git ignores this directory. */
const pictures = join(repository, "tests/ui/pictures");

const sizes = { wide: { width: 1280, height: 860 }, narrow: { width: 390, height: 800 } } as const;

/**
 * Takes screenshots of a page in light and dark themes at wide and narrow sizes.
 * @returns the accessibility violations and any horizontal overflow
 */
export async function checkAppearance(page: Page, name: string, ready: Locator): Promise<readonly string[]> {
  mkdirSync(pictures, { recursive: true });
  const problems: string[] = [];
  for (const colorScheme of ["light", "dark"] as const) {
    for (const [size, viewport] of Object.entries(sizes)) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize(viewport);
      await ready.waitFor();
      await page.screenshot({ path: join(pictures, `${name}-${colorScheme}-${size}.png`), animations: "disabled" });
      // Check each theme and each size once. All four combinations would find the same violations.
      if ((colorScheme === "light") === (size === "wide"))
        problems.push(...(await accessibilityViolations(page)).map((problem) => `${name}, ${colorScheme}, ${size}: ${problem}`));
      const overflow = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
      if (overflow > 0) problems.push(`${name}, ${size}: ${overflow} px wider than the screen`);
    }
  }
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(sizes.wide);
  return problems;
}

interface Violation {
  readonly id: string;
  readonly impact: string | null;
  readonly help: string;
  readonly nodes: readonly { readonly html: string }[];
}

/** Returns the violations that axe rates as serious or critical. */
async function accessibilityViolations(page: Page): Promise<readonly string[]> {
  // axe is evaluated directly, because the content security policy blocks script tags.
  await page.evaluate(axe.source);
  const found = (await page.evaluate("axe.run(document, { resultTypes: ['violations'] })")) as {
    violations: readonly Violation[];
  };
  return found.violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(
      ({ id, help, nodes }) =>
        `${id}: ${help}: ${nodes
          .slice(0, 3)
          .map(({ html }) => html.slice(0, 160))
          .join(" | ")}`,
    );
}
