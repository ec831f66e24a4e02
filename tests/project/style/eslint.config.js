// SPDX-License-Identifier: BSL-1.0
import js from "@eslint/js";
import globals from "globals";
import typescript from "typescript-eslint";

export default [
  js.configs.recommended,
  { files: ["**/*.js"], languageOptions: { globals: globals.browser } },
  { files: ["**/*.mjs", "bindings/js/replica_{node,folder}.js"], languageOptions: { globals: globals.node } },
  ...typescript.configs.recommended.map((each) => ({ ...each, files: ["**/*.tsx"] })),
];
