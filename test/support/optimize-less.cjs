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

/**
 * Tests open thousands of connections to loopback. X25519 is Node's first choice, but a system's OpenSSL settings may
 * put P-384 first, which makes each handshake several times as expensive.
 */
exports.preferX25519 = () => {
  require('node:tls').DEFAULT_ECDH_CURVE = 'X25519:P-256:P-384:P-521';
};

// When preloaded into a hub, wait until it has loaded its modules, because changing a flag also disables their caches.
if (process.argv[2] === 'hub' && process.argv[3] === 'start') {
  exports.preferX25519();
  setImmediate(exports.optimizeLess);
} else {
  // `fetch` parses HTTP in WebAssembly, and optimizing that parser would take a third of a short command's CPU time.
  const { compile } = WebAssembly;
  WebAssembly.compile = (...args) => {
    WebAssembly.compile = compile;
    exports.optimizeLess();
    return compile(...args);
  };
}
