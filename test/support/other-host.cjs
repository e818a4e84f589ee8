// Makes a process report another host name, like a hub at the far end of an SSH tunnel.
require('node:os').hostname = () => 'another-machine';
