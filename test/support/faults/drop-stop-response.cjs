// Preloaded into a hub, so that it obeys a stop request but closes the connection instead of responding.
'use strict';
const { subscribe } = require('node:diagnostics_channel');

subscribe('http.server.request.start', ({ request, response, socket }) => {
  if (request.url === '/v1/control/stop') response.end = () => socket.destroy();
});
