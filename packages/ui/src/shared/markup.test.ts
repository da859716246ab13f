import * as fc from "fast-check";
import { type ReactNode, createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { markup, withStill } from "./markup.ts";

// Generates strings with a high proportion of characters that are dangerous in HTML.
const text = fc
  .array(fc.oneof(fc.constantFrom("<", ">", "&", '"', "'", "</a>", "<!--", "&lt;", "\0"), fc.string()), { maxLength: 4 })
  .map((parts) => parts.join(""));
const attributes = fc.record(
  {
    className: text,
    title: text,
    href: text.map((end) => `#/${end}`),
    "aria-label": text,
    "aria-hidden": fc.boolean(),
    "data-index": fc.nat(),
    hidden: fc.boolean(),
    style: fc.record({ paddingLeft: fc.nat(99), width: fc.constantFrom("26%", "9ch") }, { requiredKeys: [] }),
    onClick: fc.constant(() => undefined),
  },
  { requiredKeys: [] },
);

const { node } = fc.letrec<{ node: ReactNode }>((tie) => ({
  node: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    text,
    fc.constantFrom(null, undefined, true, false, 0, 7),
    fc.constantFrom("br", "wbr", "input").chain((tag) => attributes.map((props) => createElement(tag, props))),
    fc
      .tuple(fc.constantFrom("a", "b", "td", "button"), attributes, fc.array(tie("node"), { maxLength: 4 }))
      .map(([tag, props, children]) => createElement(tag, props, ...children)),
    fc.tuple(text, tie("node")).map(([title, child]) => createElement(Titled, { title }, child)),
  ),
}));

function Titled({ title, children }: { title: string; children?: ReactNode }): ReactNode {
  return createElement("span", { title }, children);
}

test("renders the same HTML as React for any text", async () => {
  await fc.assert(
    fc.property(node, (drawn) => {
      expect(markup(drawn)).toBe(renderToStaticMarkup(drawn));
    }),
  );
});

test("renders the static variant of a component that uses hooks", () => {
  const clock = withStill<object>(
    () => {
      throw new Error("needs React");
    },
    () => createElement("time", null, "now"),
  );
  expect(markup(createElement(clock))).toBe("<time>now</time>");
});
