import type { AppPlan } from "@mesolite/api";

/** Removes the advice to set secrets that `apply` stores itself, after its dry run. */
export function withoutNewSecrets(app: AppPlan, newSecrets: ReadonlySet<string>): AppPlan {
  const { causes = [] } = app;
  const cause = causes.find((one) => one.kind === "waitsForSecrets");
  const names = cause ? [...cause.missing, ...cause.closed] : [];
  const remaining = names.filter((name) => !newSecrets.has(name));
  if (!cause || remaining.length === names.length) return app;
  const others = causes.filter((one) => one !== cause);
  if (remaining.length === 0)
    return {
      ...app,
      causes: others,
      outage: app.outage?.secrets ? undefined : app.outage,
      waiting: others.length > 0 ? app.waiting : 0,
    };
  const text = remaining.map((name) => `the secret ${name} is unavailable: mesolite secret set ${name}`).join("; ");
  return { ...app, causes: [{ ...cause, text }, ...others] };
}
