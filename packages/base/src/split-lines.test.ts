import { expect, test } from "vitest";
import { splitLines } from "./split-lines.ts";

test("LF, CRLF and CR each end one line", () => {
  expect(splitLines("a\nb\r\nc\rd\r\re")).toEqual(["a", "b", "c", "d", "", "e"]);
});
