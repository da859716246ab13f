/**
 * Issues and checks the credentials with which a task registers frameworks. The secret is derived from that of the framework which
 * launched the task, so every master can check it, nothing is stored, and no agent can forge one. The core rejects the credential
 * once the task has ended.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import { parseRunPrincipal, runPrincipalText } from "@mesolite/base";
import { type Credentials, parseBasicLogin, plainSecretsOf } from "@mesolite/http-api";
import type { MasterEvent } from "@mesolite/master";
import { textResponse } from "@mesolite/net";
import type { HttpAuthenticator } from "@mesolite/service";
import type { FrameworkInfo, TaskInfo } from "@mesolite/wire";

export interface RunCredentialParts {
  /** Returns undefined if schedulers need no authentication. */
  readonly credentials: () => Credentials | undefined;
  readonly frameworkOf: (frameworkId: string) => FrameworkInfo | undefined;
  readonly masterUrls: () => readonly string[];
  readonly caFile: string | undefined;
}

export class RunCredentials {
  readonly #parts: RunCredentialParts;

  constructor(parts: RunCredentialParts) {
    this.#parts = parts;
  }

  readonly logIn: NonNullable<HttpAuthenticator["ownLogin"]> = (authorization, realm) => {
    const login = realm === "scheduler" ? parseBasicLogin(authorization) : undefined;
    if (!login || !parseRunPrincipal(login.principal)) return undefined;
    const { principal, secret } = login;
    const isValid = this.#secretsOf(principal).some((one) => one.length === secret.length && timingSafeEqual(one, secret));
    return isValid ? { principal } : { refusal: textResponse(401, "The credential of this task is not valid\n") };
  };

  /** Adds the variables to the tasks of an ACCEPT that ask for them. */
  issue<Event extends MasterEvent>(event: Event): Event {
    if (event.kind !== "schedulerCall") return event;
    const { accept, framework_id } = event.call;
    if (!accept?.operations?.some(({ launch }) => launch?.task_infos?.some(({ run }) => run?.registers_framework))) return event;
    const framework = this.#parts.frameworkOf(framework_id?.value ?? "");
    if (!framework) return event;
    const operations = accept.operations.map(({ launch, ...rest }) => ({
      ...rest,
      launch: launch && { task_infos: launch.task_infos?.map((task) => this.#withCredential(task, framework)) },
    }));
    return { ...event, call: { ...event.call, accept: { ...accept, operations } } };
  }

  #withCredential(task: TaskInfo, framework: FrameworkInfo): TaskInfo {
    const { command, resources, run } = task;
    if (!run?.registers_framework || !command) return task;
    const role = resources?.[0]?.allocation_info?.role ?? framework.role ?? "*";
    const principal = runPrincipalText({ role, parent: framework.principal ?? "", taskId: task.task_id.value });
    const plain = {
      MESOLITE_MASTER: this.#parts.masterUrls().join(),
      MESOLITE_CA: this.#parts.caFile && certificatesIn(this.#parts.caFile),
      MESOLITE_PRINCIPAL: principal,
      MESOS_ROLE: role,
    };
    const [data = Buffer.of()] = this.#secretsOf(principal);
    const variables = [
      ...(command.environment?.variables ?? []),
      ...Object.entries(plain).flatMap(([name, value]) => (value === undefined ? [] : { name, value })),
      { name: "MESOLITE_SECRET", type: "SECRET", secret: { type: "VALUE", value: { data } } } as const,
    ];
    return { ...task, command: { ...command, environment: { variables } } };
  }

  /** A principal has several secrets during a key rotation. */
  #secretsOf(principal: string): readonly Buffer[] {
    const credentials = this.#parts.credentials();
    const keys = credentials ? plainSecretsOf(credentials.get(parseRunPrincipal(principal)?.parent ?? "")) : [""];
    return keys.map((key) => Buffer.from(createHmac("sha256", key).update(principal).digest("hex")));
  }
}

/** The file may also hold a key. A system's whole bundle would not fit into a variable, and the task has it anyway. */
function certificatesIn(path: string): string | undefined {
  const certificates = readFileSync(path, "utf8").match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return certificates && certificates.length <= 10 ? certificates.join("\n") : undefined;
}
