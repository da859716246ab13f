import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ok, type Result } from "@mesolite/base";
import {
  addResources,
  checkpointedOf,
  type Conversion,
  convertResources,
  createConversion,
  destroyConversion,
  growConversion,
  normalize,
  quantitiesOf,
  reserveConversion,
  resourcesEqual,
  shrinkConversion,
  unreserveConversion,
  withCheckpointed,
  type Resource,
  type Resources,
} from "./index.ts";

const cpus = (value: number): Resource => ({ name: "cpus", type: "SCALAR", scalar: { value } });
const disk = (value: number): Resource => ({ name: "disk", type: "SCALAR", scalar: { value } });
const ports: Resource = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31000, end: 31099 }] } };

function reservedTo(resource: Resource, ...roles: readonly string[]): Resource {
  return { ...resource, reservations: roles.map((role) => ({ type: "DYNAMIC" as const, role, principal: "ops" })) };
}

function volume(id: string, value: number, ...roles: readonly string[]): Resource {
  const of = { persistence: { id }, volume: { mode: "RW" as const, container_path: "data" } };
  return { ...reservedTo(disk(value), ...roles), disk: of };
}

/** A random operation on one of the existing resources. */
const step = fc.record({
  kind: fc.constantFrom("reserve", "refine", "unreserve", "create", "share", "destroy", "grow", "shrink"),
  pick: fc.nat({ max: 20 }),
  millis: fc.integer({ min: 1, max: 4_000 }),
});

const total = normalize([cpus(8), disk(100), ports, { ...disk(20), reservations: [{ type: "STATIC", role: "a" }] }]);

it("conserves resources across any sequence of reserve, create, resize and release operations", async () => {
  let applied = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), (steps) => {
      let resources = total;
      for (const [number, { kind, pick, millis }] of steps.entries()) {
        const conversion = conversionOf(resources, kind, resources[pick % resources.length] as Resource, millis, number);
        const next = conversion.ok ? convertResources(resources, conversion.value) : conversion;
        if (!next.ok) continue;
        applied++;
        const back = convertResources(next.value, opposite((conversion as { value: Conversion }).value));
        expect(back.ok && resourcesEqual(normalize(back.value), resources), "the opposite gives back what was there").toBe(true);
        resources = next.value;
      }
      expect(quantitiesOf(resources)).toEqual(quantitiesOf(total));
      const again = withCheckpointed(total, checkpointedOf(resources));
      expect(again.ok && resourcesEqual(again.value, resources), "an agent's memory restores its total").toBe(true);
    }),
    { numRuns: 200 },
  );
  expect(applied).toBeGreaterThan(1_000);
});

function opposite({ consumed, converted }: Conversion): Conversion {
  return { consumed: converted, converted: consumed };
}

function conversionOf(all: Resources, kind: string, from: Resource, millis: number, number: number): Result<Conversion> {
  const part = from.type === "SCALAR" && !from.disk ? { ...from, scalar: { value: millis / 1000 } } : from;
  const stack = from.reservations ?? [];
  const under = { type: "DYNAMIC" as const, role: stack.length === 0 ? "a" : `${stack.at(-1)?.role}/b`, principal: "ops" };
  const persistence = { persistence: { id: `v${number}` }, volume: { mode: "RW" as const, container_path: "data" } };
  switch (kind) {
    case "reserve":
    case "refine":
      return reserveConversion([{ ...part, reservations: [...stack, under] }]);
    case "unreserve":
      return unreserveConversion([part]);
    case "create":
      return part.name === "disk" ? createConversion([{ ...part, disk: persistence }]) : createConversion([part]);
    case "share":
      return part.name === "disk" ? createConversion([{ ...part, disk: persistence, shared: {} }]) : createConversion([part]);
    case "destroy":
      return destroyConversion([from]);
    case "grow": {
      const plain = all.find((r) => r.name === "disk" && !r.disk && r.reservations?.length === stack.length) ?? disk(1);
      return growConversion(from, { ...plain, scalar: { value: millis / 1000 } });
    }
    default:
      return shrinkConversion(from, millis);
  }
}

it("every operation has an inverse", () => {
  const pairs: [Result<Conversion>, Result<Conversion>][] = [
    [reserveConversion([reservedTo(cpus(2), "a", "a/b")]), unreserveConversion([reservedTo(cpus(2), "a", "a/b")])],
    [createConversion([volume("v", 5, "a")]), destroyConversion([volume("v", 5, "a")])],
  ];
  for (const [one, other] of pairs) expect(one.ok && ok(opposite(one.value))).toEqual(other);
  const grown = growConversion(volume("v", 5, "a"), reservedTo(disk(2), "a"));
  const shrunk = shrinkConversion(volume("v", 7, "a"), 2_000);
  expect(grown.ok && ok(opposite(grown.value))).toEqual(shrunk);
});

it("converts only the innermost reservation of a refined resource", () => {
  const refined = reservedTo(cpus(2), "a", "a/b");
  expect(reserveConversion([refined])).toEqual(ok({ consumed: [reservedTo(cpus(2), "a")], converted: [refined] }));
});

it("re-reserves resources of the same kind and quantity", () => {
  const [from, to] = [reservedTo(cpus(2), "a"), reservedTo(cpus(2), "b", "b/c")];
  expect(reserveConversion([to], [from])).toEqual(ok({ consumed: [from], converted: [to] }));
  expect(reserveConversion([reservedTo(cpus(3), "b")], [from, cpus(1)]).ok).toBe(true);
});

it("preserves allocation info, so that a conversion applies to an offer", () => {
  const allocation_info = { role: "a" };
  const offered = [{ ...reservedTo(disk(8), "a"), allocation_info }];
  const created = createConversion([{ ...volume("v", 5, "a"), allocation_info }]);
  const left = created.ok && convertResources(offered, created.value);
  expect(left).toEqual(
    ok([
      { ...reservedTo(disk(3), "a"), allocation_info },
      { ...volume("v", 5, "a"), allocation_info },
    ]),
  );
});

const revocable = { revocable: {} };
const mounted = { ...volume("v", 5, "a"), disk: { ...volume("v", 5, "a").disk, source: { type: "MOUNT" as const } } };

it.each<[Result<Conversion>, string]>([
  [reserveConversion([cpus(1)]), "'cpus:1' is not dynamically reserved"],
  [
    reserveConversion([{ ...reservedTo(cpus(1), "a"), ...revocable }]),
    "'cpus(reservations: [(DYNAMIC,a,ops)]){REV}:1' is revocable and cannot be reserved",
  ],
  [reserveConversion([volume("v", 1, "a")]), "is a persistent volume: reserve the disk first, and then create the volume"],
  [reserveConversion([reservedTo(cpus(3), "b")], [reservedTo(cpus(2), "a")]), "the resources differ in kind or quantity"],
  [
    reserveConversion([reservedTo(disk(1), "b")], [volume("v", 1, "a")]),
    "destroy it before you change the reservation of its disk",
  ],
  [unreserveConversion([volume("v", 1, "a")]), "is a persistent volume: destroy it before you unreserve its disk"],
  [unreserveConversion([cpus(1)]), "'cpus:1' is not dynamically reserved"],
  [createConversion([reservedTo(disk(1), "a")]), "is not a persistent volume: 'disk.persistence' is missing"],
  [createConversion([volume("v", 1)]), "'disk[v:data]:1' is not reserved: persistent volumes require reserved disk"],
  [
    createConversion([{ ...volume("v", 1, "a"), disk: { persistence: { id: "v" } } }]),
    "has no 'disk.volume', which specifies the container path",
  ],
  [destroyConversion([reservedTo(disk(1), "a")]), "is not a persistent volume"],
  [growConversion(volume("v", 1, "a"), disk(1)), "cannot grow by disk:1, which is a different kind of disk"],
  [growConversion(volume("v", 1, "a"), reservedTo(disk(0), "a")), "must grow by more than zero"],
  [shrinkConversion(volume("v", 1, "a"), 1_000), "cannot shrink to zero: destroy it instead"],
  [shrinkConversion(mounted, 1_000), "occupies a whole device and cannot be resized"],
])("rejects an invalid operation with an error message: %#", (conversion, message) => {
  expect(conversion.ok ? "" : conversion.error).toContain(message);
});

it("rejects missing resources, and checkpointed resources that exceed the agent's flags", () => {
  const create = createConversion([volume("v", 500, "a")]);
  const created = create.ok ? convertResources(addResources([], [reservedTo(disk(100), "a")]), create.value) : create;
  expect(created.ok ? "" : created.error).toBe(
    "disk(reservations: [(DYNAMIC,a,ops)]):500 is not contained in disk(reservations: [(DYNAMIC,a,ops)]):100",
  );
  const restored = withCheckpointed(total, [volume("v", 500, "a")]);
  expect(restored.ok ? "" : restored.error).toContain("is not part of the agent's resources");
});
