import { escapeControls } from "@mesolite/base/one-line";
import { Document, Scalar, visit } from "yaml";

/** Formats a JSON value as YAML that has the same value in YAML 1.1 and 1.2, also after `print` has escaped it. */
export function yamlText(value: object): string {
  const document = new Document(value, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Scalar(_, node) {
      // An escape such as \u202e keeps its meaning only between double quotes.
      if (typeof node.value === "string" && escapeControls(node.value) !== node.value) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true });
}
