import { expect, test } from "vitest";
import { maskKeys } from "./mask-keys.ts";

test("masks keys and the passwords of URLs, but not references to secrets", () => {
  const env = { PAYMENT_KEY: "sk_1", DB: "postgres://shop:hunter2@db/shop", TOKEN: { secret: "a" }, MODE: "live" };
  expect(maskKeys({ env, parameters: [{ key: "init" }] })).toEqual({
    env: { ...env, PAYMENT_KEY: "***", DB: "postgres://shop:***@db/shop" },
    parameters: [{ key: "init" }],
  });
  expect(maskKeys("sk_1", "/containers(0)/environment/api_key")).toBe("***");
});
