// npm run release: builds the packages and their checksums.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { build, checkNode, ensureInstalled, fail, root } from "./prepare.mjs";
import { buildRelease, checkRequest } from "./release/build-release.mjs";

const usage = `Usage: npm run release -- [OPTIONS]

  --format FORMAT    only deb, rpm, tar or npm; can be repeated
  --arch ARCH        only x64 or arm64
  --out DIR          the output directory; default: release
  --version VERSION  another version than that of package.json, to test an upgrade
  --fast             compress less
  --no-build         pack the existing build

It needs Linux, curl, dpkg-deb for a .deb, and rpmbuild for an .rpm. packaging/node.json pins the included Node.js.
ZooKeeper comes from Maven Central, or from the mirror in MESOLITE_MAVEN_REPOSITORY.`;

try {
  const { values } = parseArgs({
    options: {
      format: { type: "string", multiple: true, default: ["deb", "rpm", "tar", "npm"] },
      arch: { type: "string", multiple: true, default: ["x64", "arm64"] },
      out: { type: "string", default: resolve(root, "release") },
      version: { type: "string" },
      fast: { type: "boolean" },
      "no-build": { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) console.log(usage);
  else release(values);
} catch (error) {
  fail(error.message);
}

function release({ format, arch, out, version, fast, "no-build": skipsBuild }) {
  const request = { formats: format, architectures: arch, out: resolve(out), version, isFast: fast, report: console.log };
  checkNode();
  checkRequest(request);
  if (!skipsBuild) {
    ensureInstalled();
    build();
  }
  buildRelease(request);
}
