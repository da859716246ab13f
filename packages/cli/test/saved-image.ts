import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { type TarEntry, writeTar } from "@mesolite/net/archive";
import { sha256 } from "../src/image/upload-image.ts";

export function configOf(layers: readonly string[]): string {
  return JSON.stringify({ config: {}, rootfs: { diff_ids: layers.map((layer) => `sha256:${sha256(layer)}`) } });
}

/** Returns what `docker save` writes for an image whose layers have the given contents. */
export function savedArchive(layers: readonly string[], format: "classic" | "oci" | "containerd" = "classic"): Promise<Buffer> {
  const file = (path: string, data: string | Buffer): TarEntry => {
    const content = Buffer.from(data);
    return { type: "file", path, target: "", mode: 0o644, uid: 0, gid: 0, mtimeSec: 0, size: content.length, content: [content] };
  };
  const entries = layers.map((layer, i): TarEntry => {
    if (format === "oci") return file(`blobs/sha256/${sha256(layer)}`, layer);
    if (format === "containerd") return file(`blobs/sha256/${sha256(`gzip ${layer}`)}`, gzipSync(layer));
    const first = layers.indexOf(layer);
    return first === i
      ? file(`${i}/layer.tar`, layer)
      : { ...file(`${i}/layer.tar`, ""), type: "symlink", target: `../${first}/layer.tar` };
  });
  const manifest = JSON.stringify([{ Config: "c.json", Layers: entries.map(({ path }) => path) }]);
  return buffer(writeTar([...entries, file("c.json", configOf(layers)), file("manifest.json", manifest)]));
}
