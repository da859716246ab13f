import { silentLog } from "@mesolite/runtime";
import { expect, test } from "vitest";
import { PasswordChecker } from "./password-checker.ts";

/** From Apache's `htpasswd`. */
const bcrypt = "$2y$05$Ja4P35Ju20FrN1W6Ka8.JuWinJe6Twy4z0govwiFbhTj6uihDHQr6";
const basic = (login) => `Basic ${Buffer.from(login).toString("base64")}`;
const checker = new PasswordChecker(silentLog);

test.each([bcrypt, "$apr1$UBibEMy6$.9Trv3G4astnVS1Za4Opl1", "{SHA}bGkQtTTkOUsshX+8+f+zizTHrUw="])("checks %s", async (hash) => {
  const entry = { users: `ann:${hash}` };
  expect(await checker.check(entry, basic("ann:pä:ss"), "a")).toBe("accepted");
  for (const header of ["", "Basic !", ...["ann:pä", "bob:pä:ss", "ann", "ann:", entry.users].map(basic)])
    expect(await checker.check(entry, header, "a")).toBe("rejected");
  expect(checker.check(entry, basic("ann:pä:ss"), "a")).toBe("accepted");
});

test("a client that guesses does not lock out another one", async () => {
  const [entry, results] = [{ users: `ann:${bcrypt}` }, []];
  const check = async (password, client) => results.push(await checker.check(entry, basic(`ann:${password}`), client));
  await Promise.all([...Array.from({ length: 100 }, (_, i) => check(i, "a")), check("pä:ss", "b")]);
  const checked = results.filter((result) => result !== "busy");
  expect([checked.length, checked.indexOf("accepted")]).toEqual([18, 1]);
});
