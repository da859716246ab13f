import { invalidIdError } from "@mesolite/api/errors";
import { expect, test } from "vitest";
import { problemText } from "./error-text.ts";

test("explains an invalid ID in words instead of with Marathon's regular expression", () => {
  const body = JSON.stringify({ message: "Object is not valid", details: [{ path: "/id", errors: [invalidIdError] }] });
  expect(problemText(body)).toMatch(/^Object is not valid\n {2}\/id: is not a valid ID: use lowercase letters/);
});
