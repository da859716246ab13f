import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { askToChange } from "./change-request.ts";

test("a Marathon behind a path is named with it, and without a password", async () => {
  const { host } = new URL(await serve((_, response) => response.writeHead(401).end()));
  const asked = askToChange(`http://me:secret@${host}/marathon/v2/apps/web`, { about: "/web" });
  await expect(asked).rejects.toThrow(`//${host}/marathon`);
  await expect(asked).rejects.not.toThrow("secret");
});
