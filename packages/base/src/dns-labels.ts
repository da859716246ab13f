/** How mesos-dns and DC/OS derive DNS labels from the names of tasks, frameworks and virtual IPs. */

const maxLabelLength = 63;
const maxRfc952Length = 24;
/** Any longer text gives a name above the DNS limit of 253 characters, unless it is mostly punctuation. */
const maxTextLength = 4 * 253;

/** Converts any text to one label. The result is empty if the text has no ASCII letter or digit. */
export function toLabel(text: string, enforcesRfc952 = false): string {
  const maxLength = enforcesRfc952 ? maxRfc952Length : maxLabelLength;
  const label = text
    .replace(/[._]/g, "-")
    .replace(/[^a-zA-Z0-9-]/g, "")
    .toLowerCase()
    .replace(enforcesRfc952 ? /^[\d-]+/ : /^-+/, "");
  const head = withoutTrailingDashes(label.slice(0, maxLength));
  // If the cut removed dashes, the characters after the cut take their place.
  return withoutTrailingDashes((head + label.slice(maxLength).replace(/^-+/, "")).slice(0, maxLength));
}

function withoutTrailingDashes(label: string): string {
  return label.replace(/-+$/, "");
}

/** Converts each dot-separated part to a label. */
export function toLabels(text: string, enforcesRfc952 = false): string {
  return text
    .slice(0, maxTextLength)
    .split(".")
    .map((part) => toLabel(part, enforcesRfc952))
    .filter((label) => label !== "")
    .join(".");
}
