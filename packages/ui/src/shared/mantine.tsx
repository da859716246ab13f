import "./mantine-styles.ts";
import { type CSSVariablesResolver, MantineProvider, createTheme } from "@mantine/core";
import type { ReactNode } from "react";
import { useScheme } from "./use-scheme.ts";

/** Gives Mantine's components the sizes from tokens.css. */
const theme = createTheme({
  primaryColor: "teal",
  primaryShade: { light: 9, dark: 8 },
  defaultRadius: 7,
  fontFamily: "var(--sans)",
  fontFamilyMonospace: "var(--mono-family)",
  fontSizes: { xs: "12px", sm: "13.5px", md: "13.5px", lg: "15px", xl: "19px" },
});

const colours = {
  "--mantine-color-body": "var(--bg)",
  "--mantine-color-text": "var(--text)",
  "--mantine-color-dimmed": "var(--muted)",
  "--mantine-color-placeholder": "var(--faint)",
  "--mantine-color-anchor": "var(--accent)",
  "--mantine-color-error": "var(--bad)",
  "--mantine-color-default": "var(--surface)",
  "--mantine-color-default-hover": "var(--sunken)",
  "--mantine-color-default-border": "var(--line)",
  "--mantine-color-default-color": "var(--text)",
  "--mantine-primary-color-filled": "var(--accent)",
  "--mantine-primary-color-filled-hover": "var(--accent)",
  "--mantine-primary-color-light": "var(--accent-soft)",
  "--mantine-primary-color-light-color": "var(--accent)",
  "--mantine-primary-color-contrast": "var(--surface)",
};

/** Maps Mantine's colours to the variables in tokens.css, which already cover both themes. */
const tokenColours: CSSVariablesResolver = () => ({ variables: {}, light: colours, dark: colours });

/**
 * The provider that Mantine components require. Only dialogs, menus and the usage page use Mantine. Each of them wraps itself
 * in this provider, so that Mantine (a third of the script size) stays out of the initial load.
 */
export function Mantine({ children }: { children: ReactNode }): ReactNode {
  return (
    <MantineProvider theme={theme} cssVariablesResolver={tokenColours} forceColorScheme={useScheme()} withGlobalClasses={false}>
      {children}
    </MantineProvider>
  );
}
