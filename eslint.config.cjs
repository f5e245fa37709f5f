// The rules for scripts/lint-web. CommonJS, so that NODE_PATH can point at the packages in the build folder.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  {
    rules: {
      'no-unused-vars': ['error', { ignoreRestSiblings: true }],
      eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error', 'no-eval': 'error', 'no-throw-literal': 'error',
    },
  },
  {
    files: ['web/*.js'],
    languageOptions: { globals: globals.browser },
    rules: {
      semi: 'error',
      complexity: ['error', 16],
      'max-lines-per-function': ['error', 45],
      'no-restricted-properties': ['error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map((property) => ({ property }))],
    },
  },
  { files: ['tests/browser/**/*.mjs'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
