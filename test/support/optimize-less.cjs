// A test's hub and Mocha process live for seconds, which is too short to earn back the CPU time that V8 spends on
// optimizing warm code. This script makes V8 optimize only very hot JavaScript, and no WebAssembly.

/** Other V8 versions don't have the `--interrupt-budget` flag. */
const IS_NODE_20 = process.versions.node.startsWith('20.');

exports.optimizeLess = () => {
  if (!IS_NODE_20) return;
  const { setFlagsFromString } = require('node:v8');
  setFlagsFromString('--interrupt-budget=1000000 --no-wasm-dynamic-tiering --no-wasm-tier-up');
  // V8 accepts a code cache only if it was written with the flags that a process starts with.
  process.prependOnceListener('exit', () =>
    setFlagsFromString('--interrupt-budget=67584 --wasm-dynamic-tiering --wasm-tier-up'),
  );
};

// When preloaded into a hub, wait until it has loaded its modules, because changing a flag also disables their caches.
if (process.argv[2] === 'hub' && process.argv[3] === 'start') setImmediate(exports.optimizeLess);
else {
  // `fetch` parses HTTP in WebAssembly, and optimizing that parser would take a third of a short command's CPU time.
  const { compile } = WebAssembly;
  WebAssembly.compile = (...args) => {
    WebAssembly.compile = compile;
    exports.optimizeLess();
    return compile(...args);
  };
}
