import { expect, test } from "vitest";
import { isHarmlessParameter } from "./harmless-parameters.ts";

test.each([
  ["cap-add", "cap_chown", "MKNOD"],
  ["env", "A=b", "MESOS_CREDENTIAL"],
  ["ipc", "private", "host"],
  ["label", "a=b", "mesolite.owner=x"],
  ["log-driver", "local", "syslog"],
  ["mount", "type=tmpfs,target=/a", "type=tmpfs,target=/a,type=bind,source=/"],
  ["oom-score-adj", "500", "-1000"],
  ["pids-limit", "100", "-1"],
  ["security-opt", "no-new-privileges:true", "no-new-privileges:false"],
  ["sysctl", "net.core.somaxconn=1024", "kernel.core_pattern=x"],
  ["tmpfs", "/run:size=64m,exec", "/run:size=64m,dev"],
  ["ulimit", "nofile=1:2", "rtprio=99"],
  ["volume", "/data", "/:/host"],
])("%s is harmless with %s, but not with %s", (key, harmless, harmful) => {
  expect([harmless, harmful].map((value) => isHarmlessParameter(key, value))).toEqual([true, false]);
});

test.each(["device", "memory", "cpus", "cgroup-parent", "network", "publish", "env-file", "constructor"])(
  "%s is never harmless",
  (key) => {
    expect(isHarmlessParameter(key, "1")).toBe(false);
  },
);
