/** A resource as returned by the master's GET /slaves. */
interface Resource {
  readonly name: string;
  readonly scalar?: { readonly value: number };
  readonly ranges?: { readonly range?: readonly { readonly begin: number; readonly end: number }[] };
  readonly set?: { readonly item?: readonly string[] };
  readonly disk?: { readonly persistence?: { readonly id: string } };
}

export interface AgentResources {
  readonly reserved_resources_full: Readonly<Record<string, readonly Resource[]>>;
  readonly used_resources_full: readonly (Resource & { readonly role?: string })[];
}

/** A table row: an amount of one resource that is reserved for a role. */
export interface Reserved {
  readonly key: string;
  readonly role: string;
  readonly name: string;
  readonly amount: string;
  /** The persistent volume id, or "" if the resource is not a volume. */
  readonly volume: string;
  /** Whether a volume is in use. Always false for other resources, because they can be partly in use. */
  readonly isUsed: boolean;
}

export function reservedOn({ reserved_resources_full, used_resources_full }: AgentResources): Reserved[] {
  const used = new Set(used_resources_full.map(({ role = "", disk }) => `${role} ${disk?.persistence?.id}`));
  return Object.entries(reserved_resources_full).flatMap(([role, resources]) =>
    resources.map((resource, i) => {
      const volume = resource.disk?.persistence?.id ?? "";
      const isUsed = volume !== "" && used.has(`${role} ${volume}`);
      return { key: `${role} ${i}`, role, name: resource.name, amount: amountOf(resource), volume, isUsed };
    }),
  );
}

function amountOf({ name, scalar, ranges, set }: Resource): string {
  if (scalar) return name === "mem" || name === "disk" ? `${scalar.value} MB` : String(scalar.value);
  if (ranges) return (ranges.range ?? []).map(({ begin, end }) => (begin === end ? `${begin}` : `${begin}-${end}`)).join(", ");
  return (set?.item ?? []).join(", ");
}
