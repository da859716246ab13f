import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseSync } from "rolldown/utils";
import { expect, test } from "vitest";

const src = join(import.meta.dirname, "..");
/** The attributes and object fields, such as those of columns, whose text is displayed or read by screen readers. */
const read = new Set(["alt", "aria-label", "confirm", "description", "empty", "label", "placeholder", "text", "title", "what"]);
/** Product names, units and symbols are the same in every language. */
const sameEverywhere = /^(Mesolite|Marathon|Mesos|stdout|stderr|JSON|CPU|GPU|GiB|MiB|s|\W*)$/u;

test.each(readdirSync(src, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".tsx")))(
  "%s takes its texts from a catalogue",
  (file) => {
    expect(textsIn(readFileSync(join(src, file), "utf8"))).toEqual([]);
  },
);

test("finds hard-coded texts in attributes, children and expressions", () => {
  expect(textsIn(`const a = <p title="One">Two {x ? "Three" : \`Four \${n}\`} · <b className="x">{w.five}</b></p>;`)).toEqual([
    "One",
    "Two",
    "Three",
    "Four",
  ]);
  expect(textsIn(`const columns = [{ key: "id", title: "Name" }];`)).toEqual(["Name"]);
});

type Node = { readonly type: string; readonly [field: string]: unknown };

/** Returns the user-visible texts in a source file that do not come from a catalogue. */
function textsIn(source: string): string[] {
  const found: string[] = [];
  const note = (text: unknown): void => {
    const trimmed = String(text).trim();
    if (/\p{L}/u.test(trimmed) && !sameEverywhere.test(trimmed)) found.push(trimmed);
  };
  /** @param isText whether a string at this position is displayed */
  const walk = (node: unknown, isText: boolean): void => {
    if (Array.isArray(node)) return node.forEach((part) => walk(part, isText));
    if (typeof node !== "object" || node === null || !("type" in node)) return;
    const { type, ...rest } = node as Node;
    switch (type) {
      case "JSXText":
        return note(rest["value"]);
      case "Literal":
        return isText && typeof rest["value"] === "string" ? note(rest["value"]) : undefined;
      case "TemplateElement":
        return isText ? note((rest["value"] as { cooked: string }).cooked) : undefined;
      case "JSXAttribute":
        return walk(rest["value"], read.has(nameOf(rest["name"])));
      case "Property":
        return walk(rest["value"], read.has(nameOf(rest["key"])));
      case "JSXElement":
        walk(rest["openingElement"], false);
        return walk(rest["children"], true);
      case "ConditionalExpression":
        walk(rest["test"], false);
        return walk([rest["consequent"], rest["alternate"]], isText);
      case "BinaryExpression":
        return walk([rest["left"], rest["right"]], isText && rest["operator"] === "+");
      case "CallExpression":
      case "MemberExpression":
      case "ArrowFunctionExpression":
        return Object.values(rest).forEach((part) => walk(part, false));
      case "JSXExpressionContainer":
      case "TemplateLiteral":
      case "LogicalExpression":
      case "JSXFragment":
        return Object.values(rest).forEach((part) => walk(part, isText || type === "JSXFragment"));
      default:
        return Object.values(rest).forEach((part) => walk(part, false));
    }
  };
  walk(parseSync("page.tsx", source).program, false);
  return found;
}

function nameOf(node: unknown): string {
  const { name, value } = node as { name?: unknown; value?: unknown };
  return String(name ?? value);
}
