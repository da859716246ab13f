import { expect } from "vitest";
import type { Definition } from "./definition.ts";

const web = { id: "/web", cmd: "serve", portDefinitions: [{ port: 0, name: "http" }] };

/** Health checks, readiness checks and general checks. */
export const checks: readonly Definition[] = [
  {
    about: "a page that Marathon asks for",
    json: {
      ...web,
      healthChecks: [
        { protocol: "HTTP", path: "/alive", portIndex: 0, gracePeriodSeconds: 20, intervalSeconds: 5, maxConsecutiveFailures: 2 },
      ],
    },
    task: expect.not.objectContaining({ health_check: expect.anything() }),
  },
  {
    about: "a page over TLS, for which 1xx counts as no answer",
    json: { ...web, healthChecks: [{ protocol: "HTTPS", path: "/", ignoreHttp1xx: true }] },
  },
  { about: "a port that takes connections", json: { ...web, healthChecks: [{ protocol: "TCP", timeoutSeconds: 3 }] } },
  { about: "a port that the app does not declare", json: { ...web, healthChecks: [{ protocol: "TCP", port: 5432 }] } },
  {
    about: "a command in the task's place",
    json: {
      ...web,
      healthChecks: [{ protocol: "COMMAND", command: { value: "curl -f localhost:$PORT0" }, maxConsecutiveFailures: 4 }],
    },
    task: {
      health_check: { type: "COMMAND", command: { shell: true, value: "curl -f localhost:$PORT0" }, consecutive_failures: 4 },
    },
  },
  {
    about: "a page that the agent asks for",
    json: {
      ...web,
      healthChecks: [{ protocol: "MESOS_HTTP", path: "/alive", delaySeconds: 2, intervalSeconds: 7, timeoutSeconds: 4 }],
    },
    task: { health_check: { type: "HTTP", http: { path: "/alive" }, delay_seconds: 2, interval_seconds: 7, timeout_seconds: 4 } },
  },
  {
    about: "connections that the agent tries, over IPv6",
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
    about: "both a page that Marathon asks for and one that the agent asks for",
    json: { ...web, healthChecks: [{ protocol: "HTTP" }, { protocol: "MESOS_HTTP" }] },
  },
  {
    about: "a check whose result is only told",
    json: { ...web, check: { http: { portIndex: 0, path: "/version" }, intervalSeconds: 30 } },
    task: { check: { type: "HTTP", http: { path: "/version" }, interval_seconds: 30 } },
  },
  {
    about: "one by a command",
    json: { ...web, check: { exec: { command: { shell: "du -s ." } } } },
    task: { check: { type: "COMMAND", command: { command: { value: "du -s ." } } } },
  },
  {
    about: "one by a connection",
    json: { ...web, check: { tcp: { portIndex: 0 }, timeoutSeconds: 2, delaySeconds: 1 } },
    task: { check: { type: "TCP", timeout_seconds: 2, delay_seconds: 1 } },
  },
  {
    about: "an app that is to be ready before the next one is replaced",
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
    about: "two checks of the agent",
    json: { ...web, healthChecks: [{ protocol: "MESOS_HTTP" }, { protocol: "MESOS_TCP" }] },
    refused: ["/", "AppDefinition can contain at most one Mesos health check"],
  },
  {
    about: "a port that is not there",
    json: { ...web, healthChecks: [{ protocol: "TCP", portIndex: 4 }] },
    refused: ["/healthChecks(0)", /port indices must address an element/],
  },
  {
    about: "readiness at a port of another name",
    json: { ...web, readinessChecks: [{ portName: "admin" }] },
    refused: ["/readinessChecks(0)/portName", /No port definition reference/],
  },
  {
    about: "a protocol that nobody speaks",
    json: { ...web, healthChecks: [{ protocol: "GOPHER" }] },
    refused: ["/healthChecks(0)/protocol", "error.unknown.enum.literal"],
  },
];
