// Preloaded into every process under Wine 8, which rejects the TCP keep-alive options and so makes every `fetch` fail.
require('node:net').Socket.prototype.setKeepAlive = function () {
  return this;
};
