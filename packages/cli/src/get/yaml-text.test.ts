import { escapeControls } from "@mesolite/base/one-line";
import { expect, test } from "vitest";
import { readYaml } from "../apply/read-yaml.ts";
import { yamlText } from "./yaml-text.ts";

test("apply reads every string back unchanged, also after the escaping of the output", () => {
  const ambiguous = [
    "",
    "no",
    "on",
    "null",
    "~",
    "010",
    "1e3",
    "1.10",
    "0x1f",
    "12:30",
    "2026-01-01",
    "<<",
    "*a",
    "a: b",
    "a #b",
  ];
  const special = [
    " x ",
    "a\nb",
    "a\n\n",
    " a\n b",
    "a\r\nb",
    "\t",
    "\u001b[0m",
    "a\u0085b",
    "a\u202eb",
    "a\u2028b",
    "---",
    "é😀",
  ];
  const values = [...ambiguous, ...special];
  const definition = { id: "/a", args: values, labels: Object.fromEntries(values.map((value) => [value, value])) };
  expect(readYaml("a.yaml", escapeControls(yamlText(definition)))).toEqual([definition]);
});
