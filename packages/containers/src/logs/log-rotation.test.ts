import { expect, test } from "vitest";
import { defaultLoggerSettings, taskRotationOf } from "./log-rotation.ts";

const size = "CONTAINER_LOGGER_MAX_STDOUT_SIZE";
const options = "CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS";

test.each([
  [{}, 10 * 2 ** 20, 9],
  [{ [size]: "4kb" }, 4096, 9],
  [{ [options]: "rotate 0" }, 10 * 2 ** 20, 0],
  [{ [size]: "1GB", [options]: "# comment\r\n rotate 3\r\nrotate 100\r\n" }, 2 ** 30, 100],
])("%j overrides the limits of stdout only", (environment, maxBytes, rotatedFiles) => {
  const value = { stdout: { maxBytes, rotatedFiles }, stderr: defaultLoggerSettings.rotation.stderr };
  expect(taskRotationOf(defaultLoggerSettings, { environment })).toEqual({ ok: true, value: { value, warnings: [] } });
});

test.each([
  ...["", "10", "4095B", "-1MB", "1.5MB", `${"9".repeat(400)}TB`].map((text) => [size, text]),
  ...["rotate", "rotate -1", "rotate 101", "rotate many", "rotate 2 compress"].map((text) => [options, text]),
])("%s=%s is rejected with a short message that names the variable", (name, text) => {
  const error = expect.stringMatching(new RegExp(`^${name}: expected .{20,150}$`)) as string;
  expect(taskRotationOf(defaultLoggerSettings, { environment: { [name]: text } })).toEqual({ ok: false, error });
});

test("the value of a secret is never quoted", () => {
  const result = taskRotationOf(defaultLoggerSettings, { environment: { [size]: "hunter2" }, secretVariables: [size] });
  expect(result).toEqual({ ok: false, error: `${size} cannot be a secret: set it to a plain value` });
});
