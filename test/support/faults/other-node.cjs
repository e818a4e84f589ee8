// Makes a process report the version of Node.js in $CTX_TEST_NODE_VERSION. Its child processes report the real one.
const { CTX_TEST_NODE_VERSION: version } = process.env;
delete process.env.CTX_TEST_NODE_VERSION;
if (version !== undefined) Object.defineProperty(process.versions, 'node', { value: version });
