import type { Plan, SecretPlan } from "@mesolite/api";

/** Describes what a release does with a secret. */
export function secretLines(secret: SecretPlan): readonly string[] {
  const { name, change, changedAt = "", changedBy, earlierVersion, meantFor, otherApps } = secret;
  const set = `${changedBy ?? "was"} set on ${changedAt.slice(0, 16).replace("T", " at ")} UTC`;
  const reason = meantFor === undefined ? `the value that ${set} came from elsewhere` : `it has the value of ${meantFor}`;
  if (secret.hasOtherSupplier)
    return [
      `Secret ${name}: your copy differs and is NOT USED, because ${reason}`,
      `  To replace the stored value, add --accept-other-values, or run "mesolite secret set ${name}"`,
    ];
  const texts: Readonly<Record<SecretPlan["change"], string>> = {
    create: "new",
    update: `a new value replaces the one that ${set}`,
    keep: `your copy is OUT OF DATE and is not used. The cluster keeps the value that ${set}`,
    refresh: `some instances do not have the value that ${set}`,
  };
  const remedy = earlierVersion === undefined ? `set ${name}` : `restore ${name} --to ${earlierVersion}`;
  return [
    `Secret ${name}: ${texts[change]}`,
    ...(change === "keep" ? [`  Update your copy, or return to its value with "mesolite secret ${remedy}"`] : []),
    ...(change === "update" ? otherApps : []).map((id) => `  ${id} also uses it, and keeps the old value until it is restarted`),
  ];
}

/** Describes the stored variables that a rollback leaves alone. */
export function keptVariableLines({ keptVariables = [] }: Plan): readonly string[] {
  return keptVariables.map(
    (name) => `Variable ${name} keeps its value. To undo that too, run "mesolite env restore ${name}" and apply`,
  );
}

/** Returns a line for each secret that restarts an app. */
export function secretReasons(secrets: readonly SecretPlan[], appId: string): readonly string[] {
  return secrets.flatMap(({ name, apps }) => (apps.includes(appId) ? `secret ${name}: gets the new value` : []));
}

/** Says what becomes of the changed secrets if `apply` ends without a success. */
export function unreleasedSecretLines({ secrets = [] }: Partial<Plan> = {}): readonly string[] {
  return secrets.flatMap(({ name, change }) =>
    change === "update" ? `Secret ${name} keeps its previous value unless the release succeeds` : [],
  );
}
