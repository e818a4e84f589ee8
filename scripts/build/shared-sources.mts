// Lets all test files use one bundle of the products' source. With a copy in each test file, a Mocha process would load,
// compile and optimize the same code again for every file that it runs.

import path from 'node:path';

const PRODUCT_FOLDERS = ['core', 'hub', 'cli', 'extension'];
const NAMESPACE = 'shared-source';

type Plugin = import('esbuild').Plugin;

export class SharedSources {
  readonly file: string;
  /** The modules that tests import, relative to the checkout. */
  readonly #modules = new Set<string>();

  constructor(file: string) {
    this.file = path.resolve(file);
  }

  /** Returns a plugin for the tests' build, which points their imports of the products at the shared bundle. */
  createPlugin(): Plugin {
    return {
      name: NAMESPACE,
      setup: (build) => {
        build.onResolve({ filter: /^\.\.\//, namespace: 'file' }, ({ path: specifier, resolveDir }) => {
          const parts = path.relative('.', path.join(resolveDir, specifier)).split(path.sep);
          if (!PRODUCT_FOLDERS.includes(parts[0] ?? '')) return undefined;
          this.#modules.add(parts.join('/'));
          return { path: parts.join('/'), namespace: NAMESPACE };
        });
        build.onResolve({ filter: /./, namespace: NAMESPACE }, () => ({ path: this.file, external: true }));
        build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path: module }) => ({
          contents: `module.exports = require('shared')[${JSON.stringify(module)}]();`,
        }));
      },
    };
  }

  /** Returns the shared bundle's entry point. A module runs only when a test needs it, because some need VS Code. */
  formatEntryPoint(): string {
    const lines = [...this.#modules]
      .sort()
      .map((module) => `exports[${JSON.stringify(module)}] = () => require(${JSON.stringify(`./${module}`)});`);
    return lines.join('\n');
  }
}
