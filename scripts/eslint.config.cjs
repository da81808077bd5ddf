// The configuration of ESLint for scripts/lint-scripts, which installs these packages.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  // The scripts of the console run in a browser, beside the libraries in static/lib.
  { files: ["**/*.js"], languageOptions: { globals: { ...globals.browser, Idiomorph: "readonly", uPlot: "readonly" } } },
  { files: ["**/*.cjs", "**/*.mjs", "**/!(*.*)"], languageOptions: { globals: globals.node } },
];
