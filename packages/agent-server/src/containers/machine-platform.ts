/** The architectures that images name differently than Node.js does. */
const imageArchitectures: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386", ppc64: "ppc64le" };

/** The platform of the images that this machine runs. */
export const machinePlatform = `linux/${imageArchitectures[process.arch] ?? process.arch}`;
