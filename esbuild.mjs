// Bundles the products (dist/) and, with --tests, the test files (dist-test/). All bundles are CommonJS, because
// several dependencies fail in ESM bundles with a "Dynamic require" error. See ADR-3.

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import * as esbuild from 'esbuild';
import { lastModified, listTests, PRODUCT_SOURCES } from './scripts/build/sources.mjs';
import { OLDEST_RUNTIME } from './scripts/prepare.mjs';

const { version, repository } = JSON.parse(fs.readFileSync('package.json', 'utf8'));

/** The runtime for semantic search. Its package has larger builds for browsers too, which aren't shipped. */
const ONNX_RUNTIME = 'node_modules/onnxruntime-web/dist/ort-wasm-simd-threaded.wasm';

/** Entry points of the minified bundles, by output name. The hub is built separately, because it embeds the web UI. */
const products = {
  'page-index': 'hub/web-data/worker-main.ts',
  mirror: 'hub/mirror/process/main.ts',
  extension: 'extension/extension.ts',
  'language-server': 'extension/server-main.ts',
  uninstall: 'extension/uninstall.ts',
  names: 'node_modules/any-ascii/any-ascii.js',
  'english-words': 'core/reading/search/english-words.ts',
};

/** Entry points of the CLI, by output name. `ctx.js` loads the other two on demand. */
const commandLine = { ctx: 'cli/main.ts', commands: 'cli/run.ts', mcp: 'cli/mcp/main.ts' };

const shared = {
  bundle: true,
  platform: 'node',
  target: `node${OLDEST_RUNTIME}`,
  format: 'cjs',
  sourcemap: true,
  logLevel: 'warning',
  define: { CTX_VERSION: JSON.stringify(version), CTX_REPOSITORY: JSON.stringify(repository?.url ?? '') },
};

/** Returns the package folder that a bundled file came from, or `undefined` for our own files. */
function packageFolder(input) {
  return /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0];
}

/** Returns the name, version and license text of every bundled package. */
function thirdPartyNotices(inputs) {
  const folders = [...new Set(inputs.map(packageFolder).filter((folder) => folder !== undefined))].sort();
  const notices = folders.map((folder) => {
    const { name, version, license } = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'));
    const file = fs.readdirSync(folder).find((entry) => /^(?:licen[cs]e|copyright)/i.test(entry));
    if (license === undefined && file === undefined) throw new Error(`${name} has no license and must not be bundled`);
    // Mermaid's packages and stopword list the work that they adapted in a second file.
    const texts = [file, 'THIRD_PARTY_NOTICES', 'dist/3rd-party.txt']
      .filter((entry) => entry !== undefined && fs.existsSync(path.join(folder, entry)))
      .map((entry) => fs.readFileSync(path.join(folder, entry), 'utf8').trim());
    return `${name} ${version} (${license})\n\n${texts.join('\n\n')}`;
  });
  return `This product contains the following third-party software.\n\n${notices.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}

/** The first versions with all of ES2025, which `core` may use. esbuild rewrites only syntax, and adds no methods. */
const BROWSERS = ['chrome136', 'firefox138', 'safari18.4'];

/**
 * Builds diagrams.js, which contains Mermaid. Started as a worker, it lays out diagrams. Loaded by a VS Code webview, it
 * only defines a function, from whose text the page starts that worker.
 */
async function buildDiagrams(outdir, plugins) {
  const worker = await esbuild.build({
    entryPoints: ['core/reading/diagrams/worker-main.ts'],
    bundle: true,
    format: 'iife',
    target: BROWSERS,
    supported: { 'template-literal': false },
    minify: true,
    metafile: true,
    write: false,
    plugins,
    logLevel: 'warning',
  });
  const text = `function runDiagramWorker(){\n${worker.outputFiles[0].text}}\nif(typeof document==="undefined")runDiagramWorker();\n`;
  fs.mkdirSync(outdir, { recursive: true });
  fs.writeFileSync(path.join(outdir, 'diagrams.js'), text);
  // A webview decodes the script in its page's encoding.
  escapeNonAscii(path.join(outdir, 'diagrams.js'));
  const url = `/page/diagrams-${createHash('sha256').update(text).digest('hex').slice(0, 16)}.js`;
  return { define: { CTX_DIAGRAMS_URL: JSON.stringify(url) }, inputs: worker.metafile.inputs };
}

/** Builds the script and the style of the editor's pages, which the extension puts inside each page. */
async function buildPageScript(plugins) {
  const { outputFiles, metafile } = await esbuild.build({
    entryPoints: ['extension/webview/page-main.tsx', 'extension/webview/page.css'],
    outdir: 'page',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    bundle: true,
    format: 'iife',
    target: BROWSERS,
    minify: true,
    metafile: true,
    write: false,
    plugins,
    logLevel: 'warning',
  });
  const [script, style] = outputFiles.map(({ text }) => JSON.stringify(text));
  return { define: { CTX_PAGE_SCRIPT: script, CTX_PAGE_STYLE: style }, inputs: metafile.inputs };
}

const PAGE = 'hub/web-ui';
const TYPES = { '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

/**
 * Builds the web UI for embedding in the hub, as a map from path to content and MIME type. File names include a hash,
 * so browsers can cache them forever.
 */
async function buildPage(define) {
  const { outputFiles, metafile } = await esbuild.build({
    entryPoints: [`${PAGE}/main.tsx`, `${PAGE}/page.css`, 'media/icon.svg'],
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'browser',
    target: BROWSERS,
    jsx: 'automatic',
    jsxImportSource: 'preact',
    // The hub serves these files as UTF-8, which is shorter than escapes.
    charset: 'utf8',
    define: { ...shared.define, ...define },
    minify: !process.argv.includes('--dev'),
    metafile: true,
    write: false,
    outdir: 'page',
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    logLevel: 'warning',
  });
  const files = {};
  let shell = fs.readFileSync(`${PAGE}/shell.html`, 'utf8');
  for (const { path: file, text } of outputFiles) {
    const name = path.basename(file);
    files[`/page/${name}`] = { type: `${TYPES[path.extname(name)]}; charset=utf-8`, text };
    shell = shell.replace(`{{${name.replace(/-[A-Z0-9]{8}\./, '.')}}}`, `/page/${name}`);
  }
  files['/'] = { type: 'text/html; charset=utf-8', text: shell.replaceAll(/>\s+</g, '><') };
  return { files, inputs: metafile.inputs };
}

/**
 * One character outside ASCII makes V8 decode a whole bundle slowly, into twice the memory. Without template literals,
 * esbuild leaves such characters only in regular expressions and comments, where an escape means the same.
 */
function escapeNonAscii(file) {
  const escape = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(/[\u0080-\uFFFF]/g, escape));
}

/** esbuild copies all properties of a built-in module for each file that imports it. This makes the files share a copy. */
const shareBuiltIns = {
  name: 'share-built-ins',
  setup(build) {
    build.onResolve({ filter: /^node:(fs|fs\/promises|path)$/, namespace: 'file' }, ({ path: name, kind }) =>
      kind === 'import-statement' ? { path: name, namespace: 'built-in' } : undefined,
    );
    build.onLoad({ filter: /./, namespace: 'built-in' }, ({ path: name }) => ({
      contents: `export * from '${name}'; export { default } from '${name}';`,
    }));
  },
};

/**
 * Builds the shipped bundles into `outdir`. Use `plugins` to modify the sources and `define` to override constants.
 * @returns the paths of all bundled source files
 */
export async function bundleProducts(outdir, plugins = [], define = {}) {
  const diagrams = await buildDiagrams(outdir, plugins);
  const page = await buildPage(diagrams.define);
  const pageScript = await buildPageScript(plugins);
  const options = {
    ...shared,
    outdir,
    plugins,
    define: { ...shared.define, ...define },
    metafile: true,
    // Bundles load one another at run time, so that a command loads only what it uses.
    external: ['vscode', './names.js', './english-words'],
    // The default build of jsonc-parser can't be bundled.
    alias: {
      'jsonc-parser': 'jsonc-parser/lib/esm/main.js',
      'any-ascii': './names.js',
      // Only this build lets esbuild drop the languages that we don't use.
      stopword: 'stopword/dist/stopword.esm.mjs',
    },
  };
  const minified = { ...options, minify: !process.argv.includes('--dev'), keepNames: true };
  const builds = await Promise.all([
    esbuild.build({ ...minified, entryPoints: products, define: { ...options.define, ...pageScript.define } }),
    esbuild.build({
      ...minified,
      entryPoints: { hub: 'hub/main.ts' },
      define: { ...options.define, ...diagrams.define, CTX_PAGE: JSON.stringify(page.files) },
      // Like commands.js, hub.js may run as a vm.Script.
      supported: { 'dynamic-import': false },
    }),
    esbuild.build({
      ...minified,
      entryPoints: { model: 'hub/semantic/model-main.ts' },
      // The runtime is an ES module, and creates its `require` from its own URL.
      define: { ...options.define, 'import.meta.url': 'moduleUrl' },
      banner: { js: 'const moduleUrl = require("node:url").pathToFileURL(__filename).href;' },
    }),
    // The CLI isn't minified, so that stack traces in bug reports have function names and useful line numbers. Dynamic
    // imports are disabled because the code cache runs commands.js as a vm.Script, which can't use import().
    esbuild.build({
      ...options,
      entryPoints: commandLine,
      plugins: [...plugins, shareBuiltIns],
      supported: { 'dynamic-import': false, 'template-literal': false },
    }),
  ]);
  escapeNonAscii(path.join(outdir, 'commands.js'));
  fs.copyFileSync(ONNX_RUNTIME, path.join(outdir, 'onnxruntime.wasm'));
  return [diagrams, page, pageScript, ...builds.map(({ metafile }) => metafile)].flatMap(({ inputs }) =>
    Object.keys(inputs),
  );
}

/** The last file that a build writes. Its modification time is set to the time when the build started. */
const NOTICES = 'dist/ThirdPartyNotices.txt';

export async function buildProducts() {
  const startedAt = new Date();
  const inputs = await bundleProducts('dist');
  fs.chmodSync('dist/ctx.js', 0o755);
  fs.writeFileSync(NOTICES, thirdPartyNotices(inputs));
  fs.utimesSync(NOTICES, startedAt, startedAt);
}

/** Builds the products, unless dist/ is newer than all of their sources. */
export async function updateProducts() {
  const builtAt = fs.statSync(NOTICES, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (builtAt <= lastModified(PRODUCT_SOURCES)) await buildProducts();
}

const forTests = {
  ...shared,
  packages: 'external',
  // Omit the sources, or every source map would contain most of our code.
  sourcesContent: false,
  external: ['vscode'],
};

/** Bundles each test file into `outdir`, mirroring the folders in test/. Packages stay external. */
export function bundleTests(files, outdir, plugins = []) {
  return esbuild.build({ ...forTests, entryPoints: files, outbase: 'test', outdir, plugins });
}

/** The extension host and the extension test runner load these files. */
const EXTENSION_RUNNERS = ['test/integration/extension/suite/index.ts', 'test/integration/extension/legs.ts'];

/** Builds the given test files, or every *.test.ts in test/. */
export async function buildTests(files = []) {
  // Delete the old output, or tests that were moved or deleted would still run.
  fs.rmSync('dist-test', { recursive: true, force: true });
  const entryPoints = files.length > 0 ? files : [...listTests('test'), ...EXTENSION_RUNNERS];
  // Loaded late, so that a Node.js that was built without TypeScript support can still install ctx.
  const { SharedSources } = await import('./scripts/build/shared-sources.mts');
  const sources = new SharedSources('dist-test/sources.js');
  await bundleTests(entryPoints, 'dist-test', [sources.createPlugin()]);
  const stdin = { contents: sources.formatEntryPoint(), resolveDir: '.' };
  await esbuild.build({ ...forTests, stdin, outfile: sources.file });
}

/** Builds the benchmarks and the processes they start into dist-test/bench/. */
export async function buildBench() {
  const folder = 'test/bench';
  await esbuild.build({
    ...shared,
    entryPoints: [
      'main.ts',
      'floors/raw-fan-out-server.ts',
      'floors/bare-log-server.ts',
      'floors/bare-replica-server.ts',
      'floors/bare-sql-server.ts',
    ].map((file) => path.join(folder, file)),
    outbase: folder,
    outdir: 'dist-test/bench',
    packages: 'external',
  });
}

if (process.argv[1] && path.resolve(process.argv[1]) === import.meta.filename) {
  await (process.argv.includes('--if-changed') ? updateProducts() : buildProducts());
  if (process.argv.includes('--tests')) await buildTests(process.argv.filter((arg) => arg.endsWith('.test.ts')));
  if (process.argv.includes('--bench')) await buildBench();
}
