import { expect, test } from "vitest";
import { executorSettings } from "./executor-settings.ts";

/** The environment that Mesos 1.11 gives an executor. */
const env = {
  MESOS_AGENT_ENDPOINT: "127.0.0.1:5051",
  MESOS_CHECKPOINT: "1",
  MESOS_EXECUTOR_ID: "default",
  MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: "5secs",
  MESOS_FRAMEWORK_ID: "F-0001",
  MESOS_RECOVERY_TIMEOUT: "15mins",
  MESOS_SLAVE_PID: "slave(1)@127.0.0.1:5051",
  MESOS_SUBSCRIPTION_BACKOFF_MAX: "2secs",
};

test("reads the agent's address and timeouts from the environment", () => {
  expect(executorSettings(env)).toEqual({
    ok: true,
    value: {
      frameworkId: "F-0001",
      executorId: "default",
      agentUrl: "http://127.0.0.1:5051",
      path: "/slave(1)/api/v1/executor",
      socketPath: undefined,
      token: undefined,
      isCheckpointed: true,
      recoveryTimeoutMs: 900_000,
      maxBackoffMs: 2_000,
      shutdownGraceMs: 5_000,
    },
  });
});

test("applies defaults for missing variables, and reads the socket, token and agent number", () => {
  const { MESOS_CHECKPOINT: _, MESOS_RECOVERY_TIMEOUT: _timeout, ...rest } = env;
  const found = executorSettings({
    ...rest,
    MESOS_SLAVE_PID: "slave(3)@127.0.0.1:5051",
    MESOS_DOMAIN_SOCKET: "/run/agent.sock",
    MESOS_EXECUTOR_AUTHENTICATION_TOKEN: "a.b.c",
  });
  expect(found).toMatchObject({
    value: { isCheckpointed: false, path: "/slave(3)/api/v1/executor", socketPath: "/run/agent.sock", token: "a.b.c" },
  });
});

test("uses https if LIBPROCESS_SSL_ENABLED is set, except over the unix socket", () => {
  const secure = { ...env, LIBPROCESS_SSL_ENABLED: "true" };
  expect(executorSettings(secure)).toMatchObject({ value: { agentUrl: "https://127.0.0.1:5051" } });
  const bySocket = { ...secure, MESOS_DOMAIN_SOCKET: "/run/agent.sock" };
  expect(executorSettings(bySocket)).toMatchObject({ value: { agentUrl: "http://127.0.0.1:5051" } });
});

test.each([
  [{ MESOS_FRAMEWORK_ID: undefined }, /^MESOS_FRAMEWORK_ID is not set: an executor must be started by an agent/],
  [{ MESOS_EXECUTOR_ID: "" }, /^MESOS_EXECUTOR_ID is not set/],
  [{ MESOS_AGENT_ENDPOINT: "somewhere" }, /^MESOS_AGENT_ENDPOINT: expected ip:port, got "somewhere"/],
  [{ MESOS_AGENT_ENDPOINT: "127.0.0.1:99999" }, /^MESOS_AGENT_ENDPOINT: expected ip:port/],
  [{ MESOS_RECOVERY_TIMEOUT: "soon" }, /^MESOS_RECOVERY_TIMEOUT: expected a duration/],
  [{ MESOS_SUBSCRIPTION_BACKOFF_MAX: "-1secs" }, /^MESOS_SUBSCRIPTION_BACKOFF_MAX: expected a non-negative duration/],
])("reports the invalid variable in %o", (wrong, message) => {
  const found = executorSettings({ ...env, ...wrong });
  expect(found.ok ? "" : found.error).toMatch(message);
});
