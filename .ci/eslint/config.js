import js from '@eslint/js';
import globals from 'globals';

const consoleScripts = 'src/main/resources/milena/console/**';

export default [
  { ignores: ['**/target/', '**/node_modules/'] },
  js.configs.recommended,
  { files: [consoleScripts + '/*.js'], languageOptions: { globals: globals.browser } },
  { ignores: [consoleScripts], languageOptions: { globals: globals.node } },
];
