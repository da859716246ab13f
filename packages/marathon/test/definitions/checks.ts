import { expect } from "vitest";
import type { Definition } from "./definition.ts";

const web = { id: "/web", cmd: "serve", portDefinitions: [{ port: 0, name: "http" }] };

/** Health checks, readiness checks and general checks. */
export const checks: readonly Definition[] = [
  {
    about: "an HTTP check run by Marathon",
    json: {
      ...web,
      healthChecks: [
        { protocol: "HTTP", path: "/alive", portIndex: 0, gracePeriodSeconds: 20, intervalSeconds: 5, maxConsecutiveFailures: 2 },
      ],
    },
    task: expect.not.objectContaining({ health_check: expect.anything() }),
  },
  {
    about: "an HTTPS check that ignores 1xx responses",
    json: { ...web, healthChecks: [{ protocol: "HTTPS", path: "/", ignoreHttp1xx: true }] },
  },
  { about: "a TCP check", json: { ...web, healthChecks: [{ protocol: "TCP", timeoutSeconds: 3 }] } },
  { about: "a TCP check on an undeclared port", json: { ...web, healthChecks: [{ protocol: "TCP", port: 5432 }] } },
  {
    about: "a command check in the task's container",
    json: {
      ...web,
      healthChecks: [{ protocol: "COMMAND", command: { value: "curl -f localhost:$PORT0" }, maxConsecutiveFailures: 4 }],
    },
    task: {
      health_check: { type: "COMMAND", command: { shell: true, value: "curl -f localhost:$PORT0" }, consecutive_failures: 4 },
    },
  },
  {
    about: "an HTTP check run by the agent",
    json: {
      ...web,
      healthChecks: [{ protocol: "MESOS_HTTP", path: "/alive", delaySeconds: 2, intervalSeconds: 7, timeoutSeconds: 4 }],
    },
    task: { health_check: { type: "HTTP", http: { path: "/alive" }, delay_seconds: 2, interval_seconds: 7, timeout_seconds: 4 } },
  },
  {
    about: "a TCP check run by the agent over IPv6",
    json: {
      ...web,
      healthChecks: [{ protocol: "MESOS_TCP", ipProtocol: "IPv6" }],
      networks: [{ name: "six" }],
      container: { type: "MESOS", portMappings: [{ containerPort: 90 }] },
      portDefinitions: undefined,
    },
    task: { health_check: { type: "TCP", tcp: { port: 90 } } },
  },
  {
    about: "HTTP checks run by both Marathon and the agent",
    json: { ...web, healthChecks: [{ protocol: "HTTP" }, { protocol: "MESOS_HTTP" }] },
  },
  {
    about: "a general HTTP check, whose result is only reported",
    json: { ...web, check: { http: { portIndex: 0, path: "/version" }, intervalSeconds: 30 } },
    task: { check: { type: "HTTP", http: { path: "/version" }, interval_seconds: 30 } },
  },
  {
    about: "a general command check",
    json: { ...web, check: { exec: { command: { shell: "du -s ." } } } },
    task: { check: { type: "COMMAND", command: { command: { value: "du -s ." } } } },
  },
  {
    about: "a general TCP check",
    json: { ...web, check: { tcp: { portIndex: 0 }, timeoutSeconds: 2, delaySeconds: 1 } },
    task: { check: { type: "TCP", timeout_seconds: 2, delay_seconds: 1 } },
  },
  {
    about: "a readiness check",
    json: {
      ...web,
      readinessChecks: [
        {
          name: "warm",
          portName: "http",
          path: "/warm",
          intervalSeconds: 5,
          timeoutSeconds: 2,
          httpStatusCodesForReady: [200, 204],
          preserveLastResponse: true,
        },
      ],
    },
  },
  {
    about: "two Mesos health checks",
    json: { ...web, healthChecks: [{ protocol: "MESOS_HTTP" }, { protocol: "MESOS_TCP" }] },
    refused: ["/", "AppDefinition can contain at most one Mesos health check"],
  },
  {
    about: "a port index that is out of range",
    json: { ...web, healthChecks: [{ protocol: "TCP", portIndex: 4 }] },
    refused: ["/healthChecks(0)", /port indices must address an element/],
  },
  {
    about: "a readiness check with an unknown port name",
    json: { ...web, readinessChecks: [{ portName: "admin" }] },
    refused: ["/readinessChecks(0)/portName", /No port definition reference/],
  },
  {
    about: "an unknown protocol",
    json: { ...web, healthChecks: [{ protocol: "GOPHER" }] },
    refused: ["/healthChecks(0)/protocol", "error.unknown.enum.literal"],
  },
];
