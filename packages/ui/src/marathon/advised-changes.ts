import type { Definition } from "./app.ts";
import type { ChangeAdvice } from "./explanation.ts";

/** One field of an app that Marathon suggests changing. */
export type AdvisedChange =
  | { readonly kind: "amount"; readonly field: Amount; readonly from: number; readonly to: number }
  | { readonly kind: "instances"; readonly from: number; readonly to: number }
  | { readonly kind: "constraint"; readonly from: string | undefined; readonly to: string | undefined }
  | { readonly kind: "role"; readonly to: string }
  | { readonly kind: "label"; readonly text: string };

const amounts = ["cpus", "mem", "disk", "gpus", "networkBandwidth"] as const;
type Amount = (typeof amounts)[number];

/** Lists the differences between an app and Marathon's suggested patch. */
export function changesOf(app: Definition, { patch }: ChangeAdvice): readonly AdvisedChange[] {
  const { instances, constraints, role, acceptedResourceRoles, labels = {} } = patch;
  return [
    ...(instances === undefined ? [] : [{ kind: "instances", from: app.instances, to: instances } as const]),
    ...amounts.flatMap((field): AdvisedChange[] => {
      const to = patch[field];
      return to === undefined ? [] : [{ kind: "amount", field, from: app[field] ?? 0, to }];
    }),
    ...(constraints === undefined ? [] : constraintChanges(app.constraints ?? [], constraints)),
    ...(role === undefined ? [] : [{ kind: "role", to: role } as const]),
    ...missingIn(app.acceptedResourceRoles, acceptedResourceRoles).map((to) => ({ kind: "role", to }) as const),
    ...Object.entries(labels)
      .filter(([name, value]) => app.labels?.[name] !== value)
      .map(([name, value]) => ({ kind: "label", text: `${name}=${value}` }) as const),
  ];
}

function constraintChanges(before: NonNullable<Definition["constraints"]>, after: typeof before): AdvisedChange[] {
  const [old, now] = [before, after].map((all) => all.map((constraint) => constraint.join(" "))) as [string[], string[]];
  const [dropped, added] = [missingIn(now, old), missingIn(old, now)];
  return Array.from({ length: Math.max(dropped.length, added.length) }, (_, i) => ({
    kind: "constraint",
    from: dropped[i],
    to: added[i],
  }));
}

function missingIn(there: readonly string[] = [], wanted: readonly string[] = []): string[] {
  return wanted.filter((one) => !there.includes(one));
}
