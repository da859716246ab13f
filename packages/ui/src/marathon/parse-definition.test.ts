import { expect, test } from "vitest";
import { parseDefinition } from "./parse-definition.ts";

const compose = /Compose file.*mesolite apply compose\.yaml.*mesolite convert/;
const kubernetes = /Kubernetes manifest.*app-fields\.md/;
const nomad = /Nomad job.*app-fields\.md/;

test.each([
  ["# shop\nname: shop\nservices:\n  web:\n    image: nginx\n", compose],
  ['{"version": "3.8", "services": {"web": {"image": "nginx"}}}', compose],
  ["---\napiVersion: apps/v1\nkind: Deployment\n", kubernetes],
  ['[{"apiVersion": "v1", "kind": "Service"}]', kubernetes],
  ['job "web" {\n  group "web" {}\n}', nomad],
  ['{"Job": {"ID": "web"}}', nomad],
  ['{"id": "/web",', /^Invalid JSON/],
  ["id: /web\ncmd: x\n", /^Invalid JSON/],
  ["null", /must be a JSON object/],
])("rejects %j", (text, error) => {
  expect(parseDefinition(text)).toEqual({ ok: false, error: expect.stringMatching(error) });
});

test.each([{ cmd: "x" }, { id: "/web", services: {} }])("leaves the validation of %j to Marathon", (value) => {
  expect(parseDefinition(JSON.stringify(value))).toEqual({ ok: true, value });
});
