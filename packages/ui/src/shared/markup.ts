import { type FC, Fragment, type ReactNode, isValidElement } from "react";

/**
 * Renders components to static HTML for the first screen, without the 200 KB React runtime. markup.test.ts compares the output
 * with React's. Text and attributes are escaped, so that a name cannot inject markup. Components must either avoid hooks or
 * provide a static variant in `still`.
 */
export function markup(node: ReactNode): string {
  if (node === null || node === undefined || typeof node === "boolean") return "";
  if (typeof node === "string" || typeof node === "number") return escaped(String(node));
  if (Array.isArray(node)) return node.map(markup).join("");
  if (!isValidElement<Props>(node)) throw new TypeError("markup: cannot render a node that is neither text nor a React element");
  const { type, props } = node;
  if (type === Fragment) return markup(props.children);
  if (typeof type === "function") return markup(((type as Still<Props>).still ?? (type as (props: Props) => ReactNode))(props));
  if (typeof type !== "string")
    throw new TypeError(
      "markup: cannot render this type of component without React; only function components and HTML elements are supported",
    );
  const start = `<${type}${Object.entries(props).map(attribute).join("")}`;
  return empty.has(type) ? `${start}/>` : `${start}>${markup(props.children)}</${type}>`;
}

type Props = Readonly<Record<string, unknown>> & { readonly children?: ReactNode };
type Still<P> = FC<P> & { readonly still?: (props: P) => ReactNode };

/** Attaches a static variant to a component that uses hooks. The variant is rendered before React has loaded. */
export function withStill<P>(component: FC<P>, still: (props: P) => ReactNode): FC<P> {
  return Object.assign(component, { still });
}

const empty = new Set(["br", "hr", "img", "input", "wbr"]);
const notAttributes = new Set(["children", "key", "ref"]);
const otherNames: Readonly<Record<string, string>> = { className: "class", htmlFor: "for" };

function attribute([name, value]: [string, unknown]): string {
  if (notAttributes.has(name) || value === null || value === undefined || typeof value === "function") return "";
  if (name === "style") {
    const style = styleText(value as Readonly<Record<string, string | number>>);
    return style && ` style="${escaped(style)}"`;
  }
  if (typeof value === "boolean" && !/^(aria|data)-/.test(name)) return value ? ` ${name}=""` : "";
  return ` ${otherNames[name] ?? name}="${escaped(String(value))}"`;
}

/** Numbers are treated as pixels, as in React. */
function styleText(style: Readonly<Record<string, string | number>>): string {
  return Object.entries(style)
    .map(([name, value]) => {
      const property = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
      return `${property}:${typeof value === "number" && value !== 0 ? `${value}px` : value}`;
    })
    .join(";");
}

const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#x27;" };

function escaped(text: string): string {
  return text.replace(/[&<>"']/g, (character) => entities[character] ?? "");
}
