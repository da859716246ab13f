import { expect, test } from "vitest";
import { agentUrl, loginFromEnvironment, splitLogin, withLogin } from "./credentials.ts";

const login = { principal: "ann", secret: "p@ss:w/d%" };
const url = "http://ann:p%40ss%3Aw%2Fd%25@m:5050";

test("adds credentials to a URL unless it has its own", () => {
  expect(withLogin("http://m:5050", login)).toBe(url);
  expect(withLogin(url, { principal: "bob", secret: "x" })).toBe(url);
  expect(withLogin("http://m:5050", undefined)).toBe("http://m:5050");
  expect(withLogin("", login)).toBe("");
  expect(splitLogin(url)).toEqual({ address: "http://m:5050", login });
});

test("agent URLs get the credentials of the master URL", () => {
  expect(agentUrl(url, "a:5051")).toBe("http://ann:p%40ss%3Aw%2Fd%25@a:5051");
  expect(agentUrl("http://m:5050", "a:5051")).toBe("http://a:5051");
  expect(agentUrl("https://ann:s@m:5050", "a:5051")).toBe("https://ann:s@a:5051");
});

test.each(["m:5050", "master@m:5050", "zk://u:p@m:2181/mesos", "http://m:5050"])("%s has no credentials", (address) => {
  expect(splitLogin(address)).toEqual({ address, login: undefined });
});

test("accepts a literal percent sign", () => {
  expect(splitLogin("http://ann:100%@m").login).toEqual({ principal: "ann", secret: "100%" });
});

test("ignores the environment unless it has both principal and secret, or a token", () => {
  expect(loginFromEnvironment({ MESOLITE_PRINCIPAL: "ann", MESOLITE_SECRET: "" })).toEqual({ principal: "ann", secret: "" });
  expect(loginFromEnvironment({ MESOLITE_PRINCIPAL: "ann" })).toBeUndefined();
  const both = { MESOLITE_PRINCIPAL: "ann", MESOLITE_SECRET: "s", MESOLITE_TOKEN: "a.b.c\n" };
  expect(withLogin("http://m:5050", loginFromEnvironment(both))).toBe("http://:a.b.c@m:5050");
  expect(splitLogin("http://:a.b.c@m:5050").login).toEqual({ principal: "", secret: "a.b.c" });
});
