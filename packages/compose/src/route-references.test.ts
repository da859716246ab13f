import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

const file = `
services:
  web:
    image: nginx
    x-mesolite:
      expose:
        - { host: a, basicAuth: { secret: users, realm: Shop }, forwardAuth: { app: my_sso }, timeoutSeconds: 90 }
        - { host: b, basicAuth: { secret: shared }, forwardAuth: { app: my_sso, port: port-9091 } }
        - { host: c, basicAuth: { secret: team/other }, forwardAuth: { app: /auth/login } }
  my_sso: { image: nginx }
secrets:
  users: { environment: USERS }
  shared: { external: true, name: team/users }
`;

test.each([{}, undefined])("x-mesolite.expose can name the services and secrets of the project (network: %j)", (network) => {
  const { project, problems } = converted(file, { network, environment: { USERS: "ann:pw" } });
  expect(problems).toEqual([]);
  expect(project?.group.apps[0]?.["expose"]).toEqual([
    { host: "a", basicAuth: { secret: "shop/users", realm: "Shop" }, forwardAuth: { app: "/shop/my-sso" }, timeoutSeconds: 90 },
    { host: "b", basicAuth: { secret: "team/users" }, forwardAuth: { app: "/shop/my-sso", port: "port-9091" } },
    { host: "c", basicAuth: { secret: "team/other" }, forwardAuth: { app: "/auth/login" } },
  ]);
  expect(project?.group.apps[1]).toMatchObject({ container: { portMappings: [{ name: "port-80" }, { name: "port-9091" }] } });
  expect(project?.secrets).toEqual([{ name: "shop/users", value: new TextEncoder().encode("ann:pw") }]);
});
