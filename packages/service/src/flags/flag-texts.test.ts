import { expect, test } from "vitest";
import { flagTexts } from "./flag-texts.ts";

test("removes passwords from displayed flags", () => {
  const typed = {
    zk: "zk://mesos:s3cret@a:2181,b:2181/mesos",
    master: "zk://a:2181/mesos",
    docker_config: ' {"auths":{"hub":{"auth":"czNjcmV0"}}}',
    acls: '{"register_agents":[]}',
    credentials: "/etc/mesos/credentials",
  };
  expect(Object.fromEntries(flagTexts({ effective: () => typed }))).toEqual({
    ...typed,
    zk: "zk://a:2181,b:2181/mesos",
    docker_config: "{…}",
  });
});
