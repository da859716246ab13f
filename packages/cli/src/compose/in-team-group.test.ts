import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { readCompose } from "./read-compose.ts";

test.each<[string[], string[], string, string]>([
  [[], [], "", "/shop"],
  [[], ["/data/shop"], "", expect.stringContaining("already deployed as /data/shop. To update it, add --group /data.")],
  [[], ["/data/shop", "/shop"], "", "/shop"],
  [[], ["/data/shop/other"], "", "/shop"],
  [["/data"], [], "", "/data/shop"],
  [["/data"], [], "x-mesolite: { id: /shop }", "/shop"],
  [["/data", "/web"], [], "", "-: you belong to several groups. Select one with --group /data or /web"],
  [["/data", "/web"], ["/web/shop"], "", "/web/shop"],
  [["/data", "/shop"], ["/shop"], "", "/shop"],
  [["/shop"], [], "", "/shop"],
  [["/shop"], ["/shop/shop"], "", "/shop/shop"],
])("a member of %j, with %j deployed and the line %j, gets %s", async (groups, deployed, line, expected) => {
  const marathon = await serve(({ url = "" }, response) => {
    if (url.endsWith("/whoami")) response.end(JSON.stringify({ role: groups.length > 0 ? "deployer" : "admin", groups }));
    else if (url === "/v2/projects")
      response.end(JSON.stringify({ projects: deployed.map((id) => ({ id, services: [`${id}/web`] })) }));
    else response.writeHead(404).end("{}");
  });
  const text = `name: shop\nservices: { web: { image: app } }\n${line}`;
  const result = await readCompose([{ files: [{ file: "-", text }] }], { marathon }, "undecided").then(
    ([read]) => read?.project.group.id,
    ({ message }: Error) => message,
  );
  expect(result).toEqual(expected);
});
