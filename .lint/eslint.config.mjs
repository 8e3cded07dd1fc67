// The rules of scripts/lint, which copies this folder to where it installs the tools.
import js from '@eslint/js';
import globals from 'globals';

const CONSOLE = 'raft-node/src/main/resources/**';

export default [
  js.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error' } },
  { files: [`${CONSOLE}/*.js`], languageOptions: { globals: globals.browser } },
  { ignores: [CONSOLE], languageOptions: { globals: globals.node } },
];
