// Preloaded into every process under Wine.
const { ChildProcess } = require('node:child_process');
const { Socket } = require('node:net');

// Wine 8 rejects the TCP keep-alive options, which makes every `fetch` fail.
Socket.prototype.setKeepAlive = function () {
  return this;
};

// Wine starts a console host for each hidden process, which makes every Git command take half as long again.
ChildProcess.prototype.spawn = new Proxy(Reflect.get(ChildProcess.prototype, 'spawn'), {
  apply: (spawn, child, [options]) => spawn.call(child, { ...options, windowsHide: false }),
});
