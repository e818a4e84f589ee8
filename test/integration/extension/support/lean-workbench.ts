/** Leaves out the parts of VS Code and the browser that no test looks at, and that would take most of the CPU time. */

import fs from 'node:fs';
import path from 'node:path';

/** The others start language servers, scan the workspace, or add commands and settings that each window has to index. */
const BUILT_IN_EXTENSIONS = [
  'markdown-basics',
  'markdown-language-features',
  'theme-defaults',
  'theme-seti',
  // These only define a language.
  'go',
  'sql',
  'typescript-basics',
  'yaml',
];

/**
 * Fills a folder with links to the built-in extensions that the tests need.
 * @returns the server's arguments
 */
export function linkBuiltInExtensions(serverMain: string, folder: string): string[] {
  const source = path.resolve(serverMain, '../../extensions');
  for (const name of BUILT_IN_EXTENSIONS) fs.symlinkSync(path.join(source, name), path.join(folder, name));
  return ['--builtin-extensions-dir', folder];
}

export const LEAN_SETTINGS = {
  'breadcrumbs.enabled': false,
  'editor.minimap.enabled': false,
  'editor.stickyScroll.enabled': false,
  'editor.wordBasedSuggestions': 'off',
  'editor.colorDecorators': false,
  'editor.links': false,
  'workbench.editor.languageDetection': false,
  'workbench.localHistory.enabled': false,
};

/** A window lives too briefly for optimized code or a compact heap to pay off. */
export const LEAN_CHROME_FLAGS = ['--js-flags=--max-opt=1 --min-semi-space-size=32 --no-memory-reducer'];

/** The headless shell has no browser UI to draw, and starts fewer processes. */
export function preferHeadlessShell(chrome: string): string {
  const shell = `${chrome}-headless-shell`;
  return fs.existsSync(shell) ? shell : chrome;
}

/**
 * Runs in each window. Without a GPU, the browser draws every frame on the CPU, and progress bars ignore the setting for
 * reduced motion. A transparent page isn't drawn, but it is still laid out and takes input.
 */
export const SKIP_DRAWING = `if (window === top) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('html:not([data-drawn]) { opacity: 0 } *, ::before, ::after { animation: none !important }');
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
}`;

/** Undoes {@link SKIP_DRAWING}, for a screenshot. */
export const RESUME_DRAWING = "document.documentElement.dataset.drawn = ''";

/**
 * Runs in each window. VS Code receives every message from its server as a blob, and reading a blob takes several round
 * trips to the browser's main process. This script hands VS Code the same bytes directly.
 */
export const READ_MESSAGES_DIRECTLY = `if (window === top) {
  window.WebSocket = class extends WebSocket {
    constructor(...args) {
      super(...args);
      this.binaryType = 'arraybuffer';
    }
  };
  const { readAsArrayBuffer } = FileReader.prototype;
  FileReader.prototype.readAsArrayBuffer = function (data) {
    if (data instanceof ArrayBuffer) queueMicrotask(() => this.onload({ target: { result: data } }));
    else readAsArrayBuffer.call(this, data);
  };
}`;
