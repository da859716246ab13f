import { describe, expect, test } from "vitest";
import { parseEnvFile } from "./env-file.ts";
import { interpolate, type Variables } from "./interpolate.ts";
import { Problems } from "./problems.ts";

const given = new Map(Object.entries({ A: "a", EMPTY: "", DOLLAR: "$A" }));
const variables: Variables = (name) => given.get(name);
const position = { file: "compose.yaml", line: 1, path: "" };

describe("interpolation", () => {
  test.each([
    ["$A-${A}b", "a-ab"],
    ["$$A $${A} $$$A", "$A ${A} $a"],
    ["5$ $1 $(date) $", "5$ $1 $(date) $"],
    ["$DOLLAR", "$A"],
    ["${NONE:-x} ${EMPTY:-x} ${A:-x}", "x x a"],
    ["${NONE-x} ${EMPTY-x} ${A-x}", "x  a"],
    ["${NONE:+x} ${EMPTY:+x} ${EMPTY+x} ${A:+x}", "  x x"],
    ["${NONE:-${EMPTY:-$A}}", "a"],
    ["${A:-${NONE:?unused} $NONE}", "a"],
    ["${EMPTY?message}", ""],
    ['${NONE:-{"k": 1}}', '{"k": 1}'],
    ["${A:-${}}", "a"],
    ["${NONE:-{x}", "{x"],
    ["${A:-{{.Name}}}", "a}"],
  ])("%s becomes %s", (text, expected) => {
    const problems = new Problems();
    expect([interpolate(text, variables, position, problems), problems.sorted()]).toEqual([expected, []]);
  });

  test.each([
    ["${EMPTY:?set it to $A}", "the variable EMPTY is required: set it to a"],
    ["${NONE?}", "the variable NONE is required"],
    ["${A/x/y}", "invalid variable"],
    ["${A", "invalid variable"],
    ["${A:-x", '"${" is not closed'],
    ["${A:-x\ny}", '"${" is not closed'],
    ["${NONE:-".repeat(51) + "}".repeat(51), "nested more than 50 levels"],
  ])("rejects %s", (text, message) => {
    expect(() => interpolate(text, variables, position, new Problems())).toThrow(message);
  });
});

describe("env files", () => {
  const parse = (text: string, isRaw = false) => Object.fromEntries(parseEnvFile(".env", text, variables, new Problems(), isRaw));

  test.each<[string, object]>([
    ["# note\r\n\r\n export V = x y \r\nW=", { V: "x y", W: "" }],
    ["V=x # note\nW=x# kept", { V: "x", W: "x# kept" }],
    ['V="x # kept" # note', { V: "x # kept" }],
    ["V='$A\\t'\nW='Let\\'s go'", { V: "$A\\t", W: "Let's go" }],
    ['V="$A\\t\\"\\$A"\nW=x\\ty', { V: 'a\t"$A', W: "x\\ty" }],
    ['V="one\n# two"\nW=$V', { V: "one\n# two", W: "one\n# two" }],
    ["A\nNONE", { A: "a" }],
    ["V=k=v", { V: "k=v" }],
    ["V= # text\nW=x\t# text", { V: "# text", W: "x\t# text" }],
    ['größe="\\a\\0101\\c" W: 2', { größe: "\u0007A\\c", W: "2" }],
    ['V="one\r\ntwo"\r\nA', { V: "one\ntwo", A: "a" }],
  ])("parses %j", (text, expected) => expect(parse(text)).toEqual(expected));

  test("the raw format keeps quotes and dollar signs", () => expect(parse('V="$A" # x', true)).toEqual({ V: '"$A" # x' }));

  test("a name in the raw format ends at the first equals sign", () =>
    expect(parse("Smtp:Host=mail\r\nSmtp:Port= 1=2 \r\nA", true)).toEqual({ "Smtp:Host": "mail", "Smtp:Port": " 1=2 ", A: "a" }));

  test("warns that text after a closing quote is no part of the value", () => {
    const problems = new Problems();
    expect(parseEnvFile(".env", "\nV='x'y", variables, problems)).toEqual(new Map([["V", "x"]]));
    expect(problems.sorted()).toMatchObject([{ line: 2, message: "the value of V ends at its closing quote" }]);
  });

  const doubling = Array.from({ length: 40 }, (_, i) => `V${i + 1}=$V${i}$V${i}`).join("\n");
  test.each([
    ["my password", /^expected NAME=VALUE$/],
    ['V="x\ny', /quote in the value of V is not closed/],
    ["V='it''s'", /text after its closing quote/],
    [`V0=${"x".repeat(1000)}\n${doubling}`, /expands to more than/],
  ])("rejects invalid file %#", (text, message) => expect(() => parse(text)).toThrow(message));
});
