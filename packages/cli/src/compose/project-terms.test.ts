import { expect, test } from "vitest";
import { convertReporting } from "./read-compose.ts";
import { inProjectTerms } from "./project-terms.ts";

const text = `services:
  web:
    image: app
    entrypoint: [run]
    read_only: true
    pid: host
    privileged: true
    network_mode: host
    volumes:
      - data:/data
      - /etc:/host
    x-mesolite:
      expose: { host: shop.test }
volumes: { data: {} }
name: shop
`;
const project = convertReporting(
  { files: [{ file: "compose.yaml", text }], workingDirectory: "/", environment: {}, readFile: () => undefined },
  true,
);

test.each([
  ["/container/docker/parameters(2)", 6, "pid"],
  ["/container/docker/privileged", 7, "privileged"],
  ["/networks(0)", 8, "network_mode"],
  ["/container/volumes(1)/hostPath", 11, "volumes"],
  ["/expose/host", 13, "x-mesolite.expose"],
])("a policy error about %s names line %i", (field, line, key) => {
  expect(inProjectTerms(`compose.yaml: '/shop/web' is not allowed: ${field} is "x", but no`, project)).toBe(
    `compose.yaml, line ${line}: error: services.web.${key}: this setting is "x", but no`,
  );
});

test("each of several policy errors names its line", () => {
  const lines = ["/container/docker/privileged", "/networks(0)"].map((field) => `'/shop/web' is not allowed: ${field} is "x"`);
  expect(inProjectTerms([...lines, "Ask"].join("\n"), project)).toMatch(/^.*line 7.*\n.*line 8.*\nAsk$/);
});
