import react from "@vitejs/plugin-react";
import { defineConfig, type Plugin } from "vite";
import { thirdPartyLicenses } from "../../scripts/third-party-licenses.mjs";

/**
 * `--mode master` and `--mode marathon` build the two UIs separately from one code base. A joint build would not help, because
 * browsers share no cache between two servers, and it would split the common code into a dozen small files. Paths are relative:
 * the master serves its UI at `/`, and Marathon at `/ui/`.
 *
 * `--mode en` and `--mode zh` build the module that Marathon uses to render the first screen in that language
 * (src/marathon/first-page.ts).
 */
export default defineConfig(({ mode }) => {
  const outDir = "../../dist/pages";
  const common = { outDir, emptyOutDir: false, chunkSizeWarningLimit: 1500 };
  if (mode === "en" || mode === "zh")
    return {
      define: { "process.env.NODE_ENV": '"production"', "import.meta.env.VITE_LANGUAGE": JSON.stringify(mode) },
      plugins: [react(), withoutLazyModules(), thirdPartyLicenses()],
      ssr: { noExternal: true },
      build: {
        ...common,
        ssr: "src/marathon/first-page.ts",
        rolldownOptions: { output: { entryFileNames: `first-page.${mode}.mjs` } },
      },
    };
  return {
    base: "./",
    plugins: [react(), paintedOnce(), thirdPartyLicenses()],
    build: { ...common, rolldownOptions: { checks: { pluginTimings: false }, input: { [mode]: `${mode}.html` } } },
  };
});

/** Excludes lazily loaded modules, which server-side rendering never needs. */
function withoutLazyModules(): Plugin {
  return { name: "without-later-parts", resolveDynamicImport: () => false };
}

/**
 * Ensures that the first paint already shows the rows: style sheets are inlined, and rendering is blocked until the script has
 * run.
 */
function paintedOnce(): Plugin {
  return {
    name: "painted-once",
    enforce: "post",
    generateBundle(_options, bundle) {
      for (const page of Object.values(bundle)) {
        if (page.type !== "asset" || !page.fileName.endsWith(".html")) continue;
        page.source = String(page.source)
          .replace('<script type="module"', '<script type="module" blocking="render"')
          .replace(/<link rel="stylesheet"[^>]*href="\.\/([^"]+)"[^>]*>/g, (link, name: string) => {
            const file = bundle[name];
            return file?.type === "asset" ? `<style>${String(file.source)}</style>` : link;
          });
      }
    },
  };
}
