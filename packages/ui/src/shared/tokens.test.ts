import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const css = readFileSync(join(import.meta.dirname, "tokens.css"), "utf8");
const [light = "", dark = ""] = css.split('[data-mantine-color-scheme="dark"]');

test.each([
  ["light", tokensOf(light)],
  ["dark", { ...tokensOf(light), ...tokensOf(dark) }],
])("text on every background of the %s theme has a contrast of at least 4.5:1", (_theme, tokens) => {
  const faint = ["text", "muted", "faint", "accent", "ok", "busy", "wait", "bad", "idle"].flatMap((name) =>
    ["bg", "surface", "sunken", ...(tokens[`${name}-soft`] ? [`${name}-soft`] : [])]
      .filter((ground) => contrast(tokens[name]!, tokens[ground]!) < 4.5)
      .map((ground) => `${name} on ${ground}`),
  );
  expect(faint).toEqual([]);
  expect(contrast(tokens["terminal-faint"]!, tokens["terminal"]!)).toBeGreaterThan(4.5);
  expect(contrast(tokens["surface"]!, tokens["accent"]!)).toBeGreaterThan(4.5);
});

function tokensOf(text: string): Record<string, string> {
  return Object.fromEntries([...text.matchAll(/--([\w-]+): (#[0-9a-f]{6})/g)].map(([, name = "", value = ""]) => [name, value]));
}

/** The contrast ratio as defined by WCAG 2. */
function contrast(a: string, b: string): number {
  const [dim = 0, bright = 0] = [luminance(a), luminance(b)].sort((x, y) => x - y);
  return (bright + 0.05) / (dim + 0.05);
}

function luminance(color: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) => {
    const value = parseInt(color.slice(at, at + 2), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
