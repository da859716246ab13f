import type { DeviceTransfers } from "@mesolite/base";

type Counts = Record<string, number>;

/** Accumulates counts per device. The total of all devices is stored under the empty device name. The kernel reports it last. */
class Devices {
  readonly #found = new Map<string, { readonly requests: Counts; readonly bytes: Counts }>();

  add(device: string, what: "requests" | "bytes", operation: string, count: number): void {
    const one = this.#found.get(device) ?? { requests: {}, bytes: {} };
    one[what][operation] = (one[what][operation] ?? 0) + count;
    this.#found.set(device, one);
  }

  all(): readonly DeviceTransfers[] {
    return [...this.#found].map(([device, counts]) => ({ ...(device !== "" && { device: numbersOf(device) }), ...counts }));
  }
}

function numbersOf(device: string): readonly [number, number] {
  const [major = 0, minor = 0] = device.split(":").map(Number);
  return [major, minor];
}

/** cgroup v1 has one file for requests and one for bytes. Each has lines such as `8:0 Read 4096` and ends with `Total 4096`. */
export function transfersV1(requests: string | undefined, bytes: string | undefined): readonly DeviceTransfers[] {
  const devices = new Devices();
  const files = { requests, bytes } as const;
  for (const what of ["requests", "bytes"] as const)
    for (const line of (files[what] ?? "").split("\n")) {
      const [, device = "", operation, count] = /^(?:(\d+:\d+) )?(\w+) (\d+)$/.exec(line) ?? [];
      if (operation !== undefined) devices.add(device, what, operation.toLowerCase(), Number(count));
    }
  return devices.all();
}

/** cgroup v2 has one line per device: `8:0 rbytes=4096 wbytes=0 rios=1 wios=0 dbytes=0 dios=0`. */
export function transfersV2(text: string | undefined): readonly DeviceTransfers[] {
  const devices = new Devices();
  for (const line of (text ?? "").split("\n")) {
    const [device = "", ...pairs] = line.split(" ");
    if (!/^\d+:\d+$/.test(device)) continue;
    for (const pair of pairs) {
      const [, letter = "", unit, count] = /^([rwd])(bytes|ios)=(\d+)$/.exec(pair) ?? [];
      const operation = operations[letter];
      if (operation === undefined) continue;
      for (const name of [operation, "total"]) devices.add(device, unit === "ios" ? "requests" : "bytes", name, Number(count));
    }
  }
  return devices.all();
}

const operations: Readonly<Record<string, string>> = { r: "read", w: "write", d: "discard" };
