// A test's hub and Mocha process live for seconds, which is too short to earn back the CPU time that V8 spends on
// optimizing warm code. This script makes V8 optimize only very hot code.

exports.optimizeLess = () => {
  const { setFlagsFromString } = require('node:v8');
  setFlagsFromString('--invocation-count-for-maglev=2000 --invocation-count-for-turbofan=50000');
  // V8 accepts a code cache only if it was written with the flags that a process starts with.
  process.prependOnceListener('exit', () =>
    setFlagsFromString('--invocation-count-for-maglev=400 --invocation-count-for-turbofan=16000'),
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
}
