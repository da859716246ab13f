import type { App, EnvValue } from "./app/app.ts";
import { violation, type Violation } from "./failure.ts";
import type { Pod } from "./pod/pod.ts";
import { certificateSecretOf, exposuresOf, passwordSecretOf } from "./service/exposures.ts";

/** A field of a definition that refers to an entry of its `secrets`. */
interface SecretUse {
  readonly path: string;
  readonly key: string;
}

type Secrets = App["secrets"];

/** Returns the names of the stored secrets that the tasks of an app or pod use. */
export function namedSecrets(app: App): readonly string[] {
  return secretsOf(app, () => true);
}

/** Like `namedSecrets`, but without the credentials for pulling images, which a running task does not have. */
export function receivedSecrets(app: App): readonly string[] {
  return secretsOf(app, ({ path }) => !path.endsWith("/pullConfig/secret"));
}

function secretsOf(app: App, isSelected: (use: SecretUse) => boolean): readonly string[] {
  const secrets = app.pod?.secrets ?? app.secrets;
  if (Object.keys(secrets).length === 0) return none;
  const uses = app.pod ? usesOfPod(app.pod) : usesOfApp(app);
  return [...new Set(uses.filter(isSelected).flatMap(({ key }) => secretName(secrets, key) ?? []))];
}

/** Returns the names of the stored secrets that the proxies use for an app or pod. Its tasks start without them. */
export function routeSecrets(app: App): readonly string[] {
  return app.expose === undefined
    ? none
    : [
        ...new Set(
          exposuresOf(app).flatMap((exposure) => [certificateSecretOf(exposure) ?? [], passwordSecretOf(exposure) ?? []].flat()),
        ),
      ];
}

/** Returns the names of the stored secrets that the tasks or the routes use. */
export function usedSecrets(app: App): readonly string[] {
  return [...namedSecrets(app), ...routeSecrets(app)];
}

const none: readonly string[] = [];

/**
 * Returns the name of the stored secret that a key of `secrets` refers to. Definitions may write the name with a leading slash.
 */
export function secretName(secrets: Secrets, key: string): string | undefined {
  return Object.hasOwn(secrets, key) ? secrets[key]?.source.replace(/^\/+/, "") : undefined;
}

/**
 * The maximum length of a secret name. Store keys are limited to a few thousand bytes, and real names are far shorter than this.
 */
const maxNameLength = 200;

/** Returns an error message if the name is not a valid secret name, and otherwise undefined. */
export function secretNameProblem(name: string): string | undefined {
  if (name.length > maxNameLength)
    return `a secret name must not exceed ${maxNameLength} characters; this one has ${name.length}`;
  if (/^[\w-][\w.-]*(?:\/[\w-][\w.-]*)*$/.test(name)) return undefined;
  return "a secret name must consist of letters, digits, underscores, dots and hyphens. Single slashes may separate segments, as in shop/db-password. A segment must not start with a dot";
}

export function validateAppSecrets(app: App): readonly Violation[] {
  return validateUses(usesOfApp(app), app.secrets);
}

export function validatePodSecrets(pod: Pod): readonly Violation[] {
  return validateUses(usesOfPod(pod), pod.secrets);
}

function validateUses(uses: readonly SecretUse[], secrets: Secrets): Violation[] {
  return uses.flatMap(({ path, key }) => {
    const name = secretName(secrets, key);
    if (name === undefined)
      return [
        violation(path, `refers to the secret "${key}", which is not defined: add "${key}": {"source": "NAME"} to secrets`),
      ];
    const problem = secretNameProblem(name);
    return problem === undefined ? [] : [violation(`/secrets/${key}/source`, problem)];
  });
}

function usesOfApp({ env, container }: App): SecretUse[] {
  const { pullConfig } = container?.docker ?? {};
  return [
    ...usesOfEnv(env, "/env"),
    ...usesOfVolumes(container?.volumes ?? [], "/container/volumes"),
    ...(pullConfig ? [{ path: "/container/docker/pullConfig/secret", key: pullConfig.secret }] : []),
  ];
}

function usesOfPod({ environment, containers, volumes }: Pod): SecretUse[] {
  return [
    ...usesOfEnv(environment, "/environment"),
    ...usesOfVolumes(volumes, "/volumes"),
    ...containers.flatMap((container, i) => [
      ...usesOfEnv(container.environment, `/containers(${i})/environment`),
      ...(container.image?.pullConfig
        ? [{ path: `/containers(${i})/image/pullConfig/secret`, key: container.image.pullConfig.secret }]
        : []),
    ]),
  ];
}

function usesOfEnv(env: Readonly<Record<string, EnvValue>>, path: string): SecretUse[] {
  return Object.entries(env).flatMap(([name, value]) =>
    typeof value === "string" ? [] : [{ path: `${path}/${name}`, key: value.secret }],
  );
}

function usesOfVolumes(volumes: readonly { readonly secret?: string | undefined }[], path: string): SecretUse[] {
  return volumes.flatMap(({ secret }, i) => (secret === undefined ? [] : [{ path: `${path}(${i})/secret`, key: secret }]));
}
