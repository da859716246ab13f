/** Parses `docker run --mount` and `--gpus`, whose values are comma-separated NAME=VALUE fields. */
import { existsSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";
import { fieldsOf } from "./option-fields.ts";

/** An entry of the Engine's HostConfig.Mounts. */
export interface Mount {
  readonly Type: string;
  readonly Source: string;
  readonly Target: string;
  readonly ReadOnly: boolean;
  readonly [options: string]: unknown;
}

const isTrue = (value: string | undefined): boolean => value === undefined || /^(1|t|true)$/i.test(value);

/** @param bytesOf parses a size such as "64m" */
export function parseMount(line: string, bytesOf: (text: string) => number | undefined): Result<Mount> {
  const mount = { Type: "volume", Source: "", Target: "", ReadOnly: false };
  const options: Record<string, Record<string, unknown>> = {};
  const set = (kind: string, name: string, value: unknown): void => void ((options[kind] ??= {})[name] = value);
  const driver: { Name: string; Options: Record<string, string> } = { Name: "", Options: {} };
  for (const [name, value] of fieldsOf(line)) {
    const text = value ?? "";
    if (name === "type") mount.Type = text.toLowerCase();
    else if (name === "source" || name === "src") mount.Source = text;
    else if (name === "target" || name === "destination" || name === "dst") mount.Target = text;
    else if (name === "readonly" || name === "ro") mount.ReadOnly = isTrue(value);
    else if (name === "bind-propagation") set("BindOptions", "Propagation", text);
    else if (name === "volume-nocopy") set("VolumeOptions", "NoCopy", isTrue(value));
    else if (name === "volume-driver") set("VolumeOptions", "DriverConfig", Object.assign(driver, { Name: text }));
    else if (name === "volume-opt") {
      const [, option = text, setting = ""] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
      driver.Options[option] = setting;
      set("VolumeOptions", "DriverConfig", driver);
    } else if (name === "tmpfs-mode" && /^[0-7]+$/.test(text)) set("TmpfsOptions", "Mode", Number.parseInt(text, 8));
    else if (name === "tmpfs-size" && bytesOf(text) !== undefined) set("TmpfsOptions", "SizeBytes", bytesOf(text));
    else return err(`the field ${name} or its value is not supported`);
  }
  if (mount.Target === "") return err("the target is missing");
  if (mount.Type === "bind" && !existsSync(mount.Source))
    return err(`${mount.Source || "the source"} does not exist on the agent`);
  return ok({ ...mount, ...options });
}

/** Accepts `all`, a count, or the fields device, count, driver and capabilities. */
export function parseGpus(line: string): Result<object> {
  const request = { Driver: "", Count: 0, Capabilities: [["gpu"]] };
  let DeviceIDs: readonly string[] | undefined;
  // A field is quoted when its value contains commas, as in "device=0,2".
  for (const [name, value] of fieldsOf(line)) {
    const count = value === undefined ? name : name === "count" ? value : undefined;
    if (count !== undefined && /^(all|\d+)$/.test(count)) request.Count = count === "all" ? -1 : Number(count);
    else if (name === "device" && value) DeviceIDs = value.split(",");
    else if (name === "driver" && value) request.Driver = value;
    else if (name === "capabilities" && value)
      request.Capabilities = [["gpu", ...value.split(",").filter((one) => one !== "gpu")]];
    else return err('expected all, a number, or fields such as "device=0,2"');
  }
  return ok({ ...request, ...(DeviceIDs && { DeviceIDs }) });
}
