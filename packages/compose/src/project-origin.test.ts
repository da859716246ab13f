import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

test("names the labels and configs that variables fill, and the secrets that are a part of the definition", () => {
  const text = `
services: { web: { image: web, label_file: labels, configs: [a, { source: b, target: /etc/b }], secrets: [key] } }
configs: { a: { content: "key=\${A}" }, b: { environment: B } }
secrets: { key: { environment: B } }`;
  const cluster = { apps: new Map(), volumes: [], images: new Map(), isOlderRelease: false, hasObjections: true };
  const { project } = converted(text, { cluster, files: { labels: "token=${L}" }, environment: { A: "1", B: "2", L: "3" } });
  const { services, definedSecrets } = project!.origin!;
  expect(Object.fromEntries(services["/shop/web"]!.inputs.map(({ name, fields }) => [name, fields]))).toEqual({
    A: ["/files/a"],
    B: ["/files/etc/b"],
    L: ["/labels/token", "/container/docker/parameters"],
  });
  expect(definedSecrets).toEqual(["shop/configs/a", "shop/configs/b"]);
});
