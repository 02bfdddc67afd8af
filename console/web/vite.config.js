import { defineConfig } from "vite";

// `npm run dev` proxies API requests to this node.
const node = process.env.MAINSTAY_URL ?? "http://127.0.0.1:8700";

export default defineConfig({
  base: "./",
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  build: {
    outDir: "../src/main/resources/console",
    emptyOutDir: true,
    target: "es2022",
    // The content security policy forbids data: URLs and inline code.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // The licenses of the bundled libraries must be distributed with them.
    license: { fileName: "licenses.md" },
  },
  server: { proxy: { "/api": node } },
});
